package io.quorate.cli.cluster;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultCommand;
import io.quorate.client.Admin;
import io.quorate.client.admin.ZoneRequests.GetLeaderZones;
import io.quorate.client.admin.ZoneRequests.LeaderZones;
import io.quorate.client.admin.ZoneRequests.SetLeaderZones;
import io.quorate.client.admin.ZoneRequests.ZoneInfo;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate cluster leader-zones}: shows or sets the zones in which leaders should be. */
@Command(
    name = "leader-zones",
    header = "Show or set the zones in which leaders should be.",
    description = "Each leader moves to the first of these zones with a voter that has caught up.",
    footer = {
      "  quorate cluster leader-zones",
      "  quorate cluster leader-zones a b",
      "  quorate cluster leader-zones --clear"
    })
final class LeaderZonesCommand extends ResultCommand {
  @Parameters(paramLabel = "ZONE", description = "The new leader zones, the best first.")
  List<String> zones = new ArrayList<>();

  @Option(names = "--clear", description = "Spread leaders over all nodes again.")
  boolean clear;

  @Override
  public Integer call() {
    if (clear && !zones.isEmpty()) {
      throw CliException.usage("give either zones or --clear");
    }
    Admin admin = admin();
    if (clear || !zones.isEmpty()) {
      admin.call(new SetLeaderZones(zones));
    }
    print(admin.call(new GetLeaderZones()), this::text);
    return ExitCode.OK;
  }

  private String text(LeaderZones status) {
    List<String> lines = new ArrayList<>();
    lines.add(
        status.zones().isEmpty()
            ? "Leaders may be in any zone."
            : "Leaders should be in zone " + String.join(", or else in ", status.zones()) + ".");
    for (ZoneInfo zone : status.placement()) {
      lines.add(
          "Zone %s (%s) currently leads %s."
              .formatted(
                  zone.zone(),
                  String.join(", ", zone.nodes()),
                  zone.leads().isEmpty() ? "no group" : String.join(", ", zone.leads())));
    }
    if (clear) {
      lines.add("Leaders spread again after they have led for five minutes.");
    } else if (!zones.isEmpty()) {
      lines.add("Leaders move in the background. Run quorate cluster leader-zones to follow them.");
    }
    return String.join("\n", lines);
  }
}
