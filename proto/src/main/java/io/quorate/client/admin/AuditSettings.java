package io.quorate.client.admin;

/**
 * Retention settings of audit logs.
 *
 * @param maxAge such as {@code 365d}
 * @param maxLines of the cluster's log
 * @param maxTenantLines of each tenant's log
 */
public record AuditSettings(String maxAge, long maxLines, long maxTenantLines) {}
