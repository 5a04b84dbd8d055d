package io.quorate.system.fault.inject;

import static io.quorate.system.harness.Await.PATIENCE;

import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.ServerProcess;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Makes the syncs or writes of one node fail. The node must report the error or exit. Healing
 * repairs the disk and restarts the node.
 */
final class DiskError implements Fault {
  private final FaultContext context;
  private final String calls;
  private final String error;
  private String victim = "";
  private Tracer tracer;

  private DiskError(FaultContext context, String calls, String error) {
    this.context = context;
    this.calls = calls;
    this.error = error;
  }

  static DiskError ofSyncs(FaultContext context) {
    return new DiskError(context, "fdatasync,fsync", "EIO");
  }

  /** Positioned writes only: they go to files, never to sockets. */
  static DiskError ofWrites(FaultContext context) {
    return new DiskError(context, "pwrite64,pwritev", "EIO");
  }

  @Override
  public String inject() throws Exception {
    victim = context.takeLeader();
    tracer = new Tracer(context.cluster().process(victim).pid(), calls, "error=" + error);
    return victim + ": " + calls + " fail with " + error;
  }

  @Override
  public String heal() throws Exception {
    ServerProcess process = context.cluster().process(victim);
    try {
      Await.until(victim + " says that its disk fails, or ends", PATIENCE, this::silence);
    } finally {
      tracer.detach();
    }
    boolean hasEnded = !process.isAlive();
    context.cluster().kill(victim);
    process.restart();
    context.release(victim);
    return victim + (hasEnded ? " had ended" : " had said so");
  }

  private Optional<String> silence() throws Exception {
    if (!context.cluster().process(victim).isAlive()) {
      return Optional.empty();
    }
    Exception last = new IllegalStateException("no gateway");
    for (String gateway : context.cluster().gatewayIds()) {
      try {
        List<AdminApi.Finding> findings = context.cluster().admin(gateway).findings();
        boolean isSaid =
            findings.stream()
                .anyMatch(finding ->
                    finding.severity().equals("error")
                        && (finding.subject() + finding.message()).contains(victim));
        return isSaid ? Optional.empty() : Optional.of("findings: " + findings);
      } catch (IOException e) {
        last = e;
      }
    }
    throw last;
  }
}
