/** Actions on backups, restores and reverts. */
package io.quorate.gateway.admin.backup;
