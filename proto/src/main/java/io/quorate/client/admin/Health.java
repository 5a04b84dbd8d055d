package io.quorate.client.admin;

import java.util.List;

/** The cluster's health, with the most severe findings first. */
public record Health(
    @Schema(
            value = "`degraded`: still serving, but needs attention",
            values = {"healthy", "degraded", "no_quorum", "unreachable"})
        String state,
    @Schema(format = "date-time") String checkedAt,
    List<Finding> findings,
    @Schema("Lasting conditions that don't affect the state") List<Finding> notices) {
  public Health {
    findings = Lists.copyOrEmpty(findings);
    notices = Lists.copyOrEmpty(notices);
  }

  public boolean healthy() {
    return state.equals("healthy");
  }
}
