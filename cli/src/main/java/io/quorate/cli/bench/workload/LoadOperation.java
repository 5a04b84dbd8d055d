package io.quorate.cli.bench.workload;

/** A mutable operation, which an {@link OperationStream} fills in for each reuse. */
public final class LoadOperation {
  OperationKind kind = OperationKind.GET;
  long key;
  int valueAt;

  public OperationKind kind() {
    return kind;
  }

  /** The key's number; for a scan, that of any key in the bucket to read. */
  public long key() {
    return key;
  }

  /** The offset of a write's value in the pool, for {@link ValuePool#write}. */
  public int valueAt() {
    return valueAt;
  }
}
