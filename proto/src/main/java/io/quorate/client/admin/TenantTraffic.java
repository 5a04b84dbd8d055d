package io.quorate.client.admin;

/** What a tenant does at all gateways. */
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

  /** Requests and bytes since the gateways' starts, or since an hour without any traffic. */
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
