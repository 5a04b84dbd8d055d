package io.quorate.cli.status;

import io.quorate.cli.output.Units;
import io.quorate.client.admin.GatewayInfo;
import io.quorate.client.admin.GatewayUsage;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The gateways' rows in {@code quorate status}. */
final class GatewayText {
  private GatewayText() {}

  /** Silent gateways come first, then the fullest ones, and stopped ones last. */
  static List<GatewayInfo> troubledFirst(List<GatewayInfo> gateways) {
    return gateways.stream()
        .sorted(Comparator.comparingDouble(GatewayText::urgency).reversed())
        .toList();
  }

  private static double urgency(GatewayInfo gateway) {
    return switch (gateway.state()) {
      case "silent" -> Double.MAX_VALUE;
      case "stopped" -> -1;
      default -> Math.max(share(gateway.connections()), share(gateway.watches()));
    };
  }

  private static double share(@Nullable GatewayUsage usage) {
    return usage == null ? 0 : (double) usage.open() / usage.limit();
  }

  static String row(GatewayInfo gateway) {
    String head = gateway.name() + "  " + gateway.state();
    Long silentMs = gateway.silentMs();
    GatewayUsage connections = gateway.connections();
    GatewayUsage watches = gateway.watches();
    if (silentMs != null) {
      return "%s, last report %s ago".formatted(head, Units.duration(silentMs));
    }
    if (connections == null || watches == null) {
      return head + ", an earlier release that reports no figures";
    }
    return String.format(
        Locale.ROOT,
        "%s, %s, %,d of %,d connections, %,d of %,d watches",
        head,
        gateway.version(),
        connections.open(),
        connections.limit(),
        watches.open(),
        watches.limit());
  }
}
