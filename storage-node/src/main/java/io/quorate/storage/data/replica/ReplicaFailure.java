package io.quorate.storage.data.replica;

import io.quorate.storage.platform.finding.DamageCounts.FileKind;

/** A replica can't be opened, because its log or its snapshot is damaged. */
public final class ReplicaFailure extends RuntimeException {
  private final String code;
  private final FileKind file;

  /**
   * @param code of the health finding
   */
  public ReplicaFailure(String code, FileKind file, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
    this.file = file;
  }

  String code() {
    return code;
  }

  FileKind file() {
    return file;
  }
}
