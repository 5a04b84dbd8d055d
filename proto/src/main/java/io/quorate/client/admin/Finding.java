package io.quorate.client.admin;

import java.util.List;

/** A problem found by a health check, and its remedy. */
public record Finding(
    @Schema(values = {"error", "warning"}) String severity,
    @Schema("Stable machine-readable code, in snake_case") String code,
    @Schema("A node, a group, or a replica as group@node") String subject,
    String message,
    @Schema("What to do about it") String remedy,
    @Schema(
            "In the cluster's health: the codes of the groups' findings that this problem causes, such as"
                + " `quorum_at_risk`. They are not listed separately there.")
        List<String> consequences) {

  public Finding {
    consequences = Lists.copyOrEmpty(consequences);
  }

  /** Without consequences. */
  public Finding(String severity, String code, String subject, String message, String remedy) {
    this(severity, code, subject, message, remedy, List.of());
  }
}
