/** The admin API: cluster health, groups, members, snapshots, backups, tenants and audit logs. */
package io.quorate.gateway.admin;
