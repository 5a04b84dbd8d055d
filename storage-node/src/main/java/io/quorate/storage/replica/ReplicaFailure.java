package io.quorate.storage.replica;

import io.quorate.internal.v1.Finding;

/** A replica can't be opened; the finding says why and what to do. */
public final class ReplicaFailure extends RuntimeException {
  private final transient Finding finding;

  public ReplicaFailure(Finding finding, Throwable cause) {
    super(finding.getMessage(), cause);
    this.finding = finding;
  }

  Finding finding() {
    return finding;
  }
}
