package io.quorate.client.admin;

/** A tenant's traffic across all gateways. */
public record TenantTraffic(
    String name,
    @Schema("Gateways that have seen the tenant") int gateways,
    @Schema("Includes rejected requests, and counts each operation of a batch or transaction")
        long requestsPerSecond,
    long bytesPerSecond,
    int connections,
    int watches,
    Totals totals,
    TenantRates rates) {

  /** Requests and bytes since the gateways started. An hour without traffic resets them. */
  public record Totals(
      long reads,
      long writes,
      @Schema("Includes transactions") long batches,
      long scans,
      long watches,
      @Schema("Includes locks and elections") long leases,
      @Schema("Rejected requests, which the other totals exclude") long rejected,
      long bytesIn,
      long bytesOut) {}
}
