package io.quorate.system.workload.history;

import io.quorate.system.harness.Await;
import java.util.ArrayList;
import java.util.List;

/** Gathers the operations of many clients in the order of their returns. Thread-safe. */
public final class Recorder {
  private final List<Operation> operations = new ArrayList<>();
  private final List<RecordedScan> scans = new ArrayList<>();
  private long known;

  public synchronized void add(Operation operation) {
    operations.add(operation);
    known += operation.result().isKnown() ? 1 : 0;
  }

  public synchronized void add(RecordedScan scan) {
    scans.add(scan);
    known++;
  }

  public synchronized List<RecordedScan> scans() {
    return new ArrayList<>(scans);
  }

  /** How many operations and scans had an answer that tells their effect; for rates. */
  public synchronized long known() {
    return known;
  }

  public synchronized int size() {
    return operations.size();
  }

  /** Waits until this many further operations have been recorded. */
  public void awaitMore(int count) throws InterruptedException {
    int wanted = size() + count;
    Await.until(wanted + " operations", this::size, size -> size >= wanted);
  }

  public List<Operation> all() {
    return from(0);
  }

  /** A copy of what was added after the first {@code start} operations. */
  public synchronized List<Operation> from(int start) {
    return new ArrayList<>(operations.subList(start, operations.size()));
  }
}
