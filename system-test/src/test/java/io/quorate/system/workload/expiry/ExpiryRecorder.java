package io.quorate.system.workload.expiry;

import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Recorder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Collects the history of keys with TTLs and of leases. Thread-safe. */
public final class ExpiryRecorder {
  private final String prefix;
  private final Recorder operations = new Recorder();
  private final Map<String, LeaseLifetime> leases = new HashMap<>();

  public ExpiryRecorder(LoadKeys keys) {
    this.prefix = keys.run() + "-ending/";
  }

  /** All keys of the load begin with it. */
  public String prefix() {
    return prefix;
  }

  /** A key that many clients write, with ends and without. */
  public String shared(String tag, int number) {
    return prefix + "t/{" + tag + "}" + number;
  }

  /** A key of one owner of leases, which ends with its lease or not at all. */
  String owned(String tag, int owner, int number) {
    return prefix + "l/{" + tag + "}" + owner + "-" + number;
  }

  public Recorder operations() {
    return operations;
  }

  /** What is known of a lease now. */
  public synchronized void know(LeaseLifetime lease) {
    leases.put(lease.id(), lease);
  }

  public synchronized Map<String, LeaseLifetime> leases() {
    return Map.copyOf(leases);
  }

  public ExpiryTimes ends() {
    return new ExpiryTimes(operations.all(), leases());
  }

  public List<String> keys() {
    return operations.all().stream().map(Operation::key).distinct().sorted().toList();
  }
}
