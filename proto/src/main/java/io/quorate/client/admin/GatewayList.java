package io.quorate.client.admin;

import java.util.List;

/** The gateways that have reported in the last five minutes. */
public record GatewayList(
    @Schema("Ordered by name") List<GatewayInfo> items,
    @Schema("False while `meta` has no leader, a new one, or one of 0.7.0 or earlier")
        boolean complete,
    @Schema(
            "Sentences that say why the list is incomplete, or that the other gateways have no room"
                + " for the clients of one that fails")
        List<String> warnings) {
  public GatewayList {
    items = Lists.copyOrEmpty(items);
    warnings = Lists.copyOrEmpty(warnings);
  }
}
