package io.quorate.system.bench.fleet;

import io.quorate.system.bench.etcd.EtcdPeer;
import io.quorate.system.harness.BackgroundCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs a program that starts and checks a real control plane, for several tenants at once. */
final class RealPlanes {
  static final int COUNT = 3;

  private static final Duration DEADLINE = Duration.ofMinutes(15);
  private static final int FIRST_PORT = EtcdPeer.FIRST_PORT + 30;

  private RealPlanes() {}

  /** Prints the programs' output, and fails unless all of them exit with 0. */
  static void run(Path program, FleetStore store, int firstPlane)
      throws IOException, InterruptedException {
    List<BackgroundCommand> running = new ArrayList<>();
    try {
      for (int i = 0; i < COUNT; i++) {
        Path own = store.credentials().resolve(Integer.toString(firstPlane + i));
        List<String> command =
            List.of(
                program.toAbsolutePath().toString(),
                store.backends().get(0).url().toString(),
                store.authority().toString(),
                own.resolve(FleetStore.CLIENT + ".pem").toString(),
                own.resolve(FleetStore.CLIENT + ".key").toString());
        running.add(
            BackgroundCommand.start(
                own, Map.of("PLANE_PORT", Integer.toString(FIRST_PORT + i)), command));
      }
      long deadline = System.nanoTime() + DEADLINE.toNanos();
      int failed = 0;
      for (BackgroundCommand plane : running) {
        boolean hasEnded =
            plane.process().waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        System.out.print(plane.output().indent(4));
        if (!hasEnded || plane.process().exitValue() != 0) {
          failed++;
        }
      }
      if (failed > 0) {
        throw new IOException(failed + " of " + COUNT + " real planes failed or did not end");
      }
    } finally {
      running.forEach(BackgroundCommand::close);
    }
  }
}
