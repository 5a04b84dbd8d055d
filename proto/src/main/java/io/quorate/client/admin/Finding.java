package io.quorate.client.admin;

/** A problem found by a health check, and its remedy. */
public record Finding(
    @Schema(values = {"error", "warning"}) String severity,
    @Schema("Stable machine-readable code, in snake_case") String code,
    @Schema("A node, a group, or a replica as group@node") String subject,
    String message,
    @Schema("What to do about it") String remedy) {}
