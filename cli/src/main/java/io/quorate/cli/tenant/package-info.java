/** Commands that manage tenants and their storage quotas. */
package io.quorate.cli.tenant;
