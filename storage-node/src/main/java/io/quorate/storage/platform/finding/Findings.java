package io.quorate.storage.platform.finding;

import io.quorate.internal.v1.Finding;

/**
 * Creates findings: problems that an operator should know of, each with a remedy. Their codes are
 * stable, in snake_case.
 */
public final class Findings {
  private Findings() {}

  public static Finding error(String code, String message, String remedy) {
    return finding("error", code, message, remedy);
  }

  public static Finding warning(String code, String message, String remedy) {
    return finding("warning", code, message, remedy);
  }

  private static Finding finding(String severity, String code, String message, String remedy) {
    return Finding.newBuilder()
        .setSeverity(severity)
        .setCode(code)
        .setMessage(message)
        .setRemedy(remedy)
        .build();
  }
}
