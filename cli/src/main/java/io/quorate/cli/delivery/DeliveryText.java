package io.quorate.cli.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.delivery.DeliveryRecord.Turn;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.Units;
import java.util.Map;
import java.util.TreeMap;

/** Describes a delivery. Instances have written its texts, so control characters are escaped. */
final class DeliveryText {
  /**
   * An instance's place in the delivery of a state.
   *
   * @param status current, unhealthy, waiting, checking or failed
   */
  record InstanceRow(String instance, String status, String reason) {}

  private DeliveryText() {}

  static String halt(Turn turn) {
    return "the change is halted, because it has failed on %s: %s"
        .formatted(safe(turn.name()), safe(turn.failure()));
  }

  /** The rows by the instances' ids. */
  static Map<String, InstanceRow> rows(DeliveryView view, String state) {
    Map<String, InstanceRow> rows = new TreeMap<>();
    view.instances()
        .forEach((id, report) ->
            rows.put(
                id,
                new InstanceRow(
                    safe(report.name()), status(view, id, report, state), safe(report.problem()))));
    for (Turn turn : view.haltsOf(state)) {
      InstanceReport report = view.instances().get(turn.instance());
      String now =
          report == null || report.problem().isEmpty()
              ? ""
              : "; it still does not serve: " + report.problem();
      rows.put(
          turn.instance(),
          new InstanceRow(safe(turn.name()), "failed", safe(turn.failure() + now)));
    }
    return rows;
  }

  private static String status(DeliveryView view, String id, InstanceReport report, String state) {
    if (view.record().openTurnOf(id).isPresent()) {
      return "checking";
    }
    return report.serves(state)
        ? "current"
        : report.state().equals(state) ? "unhealthy" : "waiting";
  }

  static String progress(DeliveryView view, String state) {
    return "%s of %s current"
        .formatted(view.countServing(state), Units.count(view.instances().size(), "instance"));
  }

  static String safe(String text) {
    return RecordFormatter.text(text.getBytes(UTF_8));
  }
}
