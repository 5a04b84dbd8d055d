/** Changes of tenants, from their creation to their purge. Pure. */
package io.quorate.storage.control.admin.tenant;
