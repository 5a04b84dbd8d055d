package io.quorate.client.admin;

/** A tenant's current storage usage and traffic. */
public record TenantActivity(
    String name,
    long keys,
    @Schema("Bytes of keys and their current values") long bytes,
    @Schema(
            value = "As in `GET /admin/v1/tenants/{tenant}/usage`",
            values = {"ok", "warning", "exceeded"})
        String quotaState,
    @Schema("Summed over all gateways, including rejected requests") long requestsPerSecond,
    long bytesPerSecond,
    @Schema("False: a group has not reported, so `keys` and `bytes` are only lower bounds")
        boolean settled) {}
