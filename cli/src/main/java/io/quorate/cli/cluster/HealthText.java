package io.quorate.cli.cluster;

import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.output.Colours;
import io.quorate.client.admin.Finding;
import io.quorate.client.admin.Health;
import io.quorate.client.admin.NodeInfo;
import java.util.List;
import java.util.stream.Collectors;

/** How commands report the health of the cluster and the state of its nodes. */
public final class HealthText {
  private HealthText() {}

  public static int exitCode(Health health) {
    return switch (health.state()) {
      case "healthy" -> ExitCode.OK;
      case "degraded" -> ExitCode.DEGRADED;
      default -> ExitCode.UNAVAILABLE;
    };
  }

  public static String state(NodeInfo node) {
    return node.state()
        + impairments(node)
        + (node.maintenance() ? ", maintenance" : "")
        + (node.drained() ? ", drained" : "");
  }

  /** The resources that the node lacks, each after a comma. */
  public static String impairments(NodeInfo node) {
    return node.findings().stream()
        .map(finding ->
            switch (finding.code()) {
              case "slow_disk" ->
                  finding.severity().equals("error") ? ", hung disk" : ", slow disk";
              case "cpu_starved" -> ", starved of CPU";
              case "packet_loss" -> ", packet loss";
              case "log_blocked" -> ", log blocked";
              default -> "";
            })
        .collect(Collectors.joining());
  }

  /** Findings with their remedies, each after an empty line. */
  public static String findings(Shell shell, List<Finding> findings) {
    StringBuilder text = new StringBuilder();
    for (Finding finding : findings) {
      text.append("\n\n")
          .append(Colours.state(shell, finding.severity()))
          .append("  ")
          .append(finding.subject())
          .append(": ")
          .append(finding.message())
          .append("\n  ")
          .append(finding.remedy());
    }
    return text.toString();
  }
}
