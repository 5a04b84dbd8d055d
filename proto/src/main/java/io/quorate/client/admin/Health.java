package io.quorate.client.admin;

import java.util.List;

/** The cluster's health, with the most severe findings first. */
public record Health(
    @Schema(
            value = "`degraded`: still serving, but needs attention",
            values = {"healthy", "degraded", "no_quorum", "unreachable"})
        String state,
    @Schema(format = "date-time") String checkedAt,
    List<Finding> findings) {
  public Health {
    findings = Lists.copyOrEmpty(findings);
  }

  public boolean healthy() {
    return state.equals("healthy");
  }
}
