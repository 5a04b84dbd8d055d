package io.quorate.system.fault.inject;

import java.util.Locale;

/** Each sync to disk of one node takes long. */
final class SlowDisk implements Fault {
  private final FaultContext context;
  private final int delayMs;
  private String victim = "";
  private Tracer tracer;

  SlowDisk(FaultContext context, int delayMs) {
    this.context = context;
    this.delayMs = delayMs;
  }

  @Override
  public String inject() throws Exception {
    victim = context.takeLeader();
    long pid = context.cluster().process(victim).pid();
    tracer = new Tracer(pid, "fdatasync,fsync", "delay_enter=" + delayMs * 1000);
    return String.format(Locale.ROOT, "%s: %d ms for each sync", victim, delayMs);
  }

  @Override
  public String heal() throws Exception {
    tracer.detach();
    context.release(victim);
    return "";
  }
}
