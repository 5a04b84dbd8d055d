package io.quorate.cli.bench.workload;

import java.util.Locale;

/** The kind of an operation. */
public enum OperationKind {
  /** Overwrites an existing key. */
  PUT,
  GET,
  /** Reads the keys of one bucket, which lies in one shard. */
  SCAN,
  /** Writes a new key. */
  INSERT;

  public boolean writes() {
    return this == PUT || this == INSERT;
  }

  /** The name in reports. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
