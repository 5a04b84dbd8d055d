package io.quorate.storage.control.admin.transaction;

/**
 * The node's settings that limit new tenants.
 *
 * @param historyMs how long the cluster keeps history
 * @param ownerRestores how many restored tenants a tenant's owners may have at a time
 */
public record TenantLimits(long historyMs, int ownerRestores) {}
