package io.quorate.system.bench.fleet;

import io.quorate.system.harness.Part;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/** What the fleet benchmark measures. */
public final class FleetOptions {
  /** In the order in which they run. */
  enum Part {
    MEMORY("One connection with a watch"),
    IDLE("Idle"),
    KUBERNETES("Beside three real planes"),
    NODE("Kill of the leader"),
    GATEWAY("Kill of a gateway, or of all members"),
    LIST("Beside long lists"),
    RESTART("Planned restart of one server");

    final String title;

    Part(String title) {
      this.title = title;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  enum Product {
    QUORATE("Quorate"),
    ETCD("etcd");

    final String title;

    Product(String title) {
      this.title = title;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Option(
      names = "--planes",
      paramLabel = "N",
      split = ",",
      description = "The sizes of the fleet (${DEFAULT-VALUE}).")
  List<Integer> sizes = List.of(100);

  @Option(
      names = "--systems",
      paramLabel = "SYSTEM",
      split = ",",
      description = "Some of ${COMPLETION-CANDIDATES} (both).")
  List<Product> systems = List.of(Product.values());

  @Option(
      names = "--parts",
      paramLabel = "PART",
      split = ",",
      description =
          "Some of ${COMPLETION-CANDIDATES}. The default is all but kubernetes, which needs"
              + " kube-apiserver, kube-controller-manager and kubectl on the PATH.")
  List<Part> parts = List.copyOf(EnumSet.complementOf(EnumSet.of(Part.KUBERNETES)));

  @Option(
      names = "--gateways",
      paramLabel = "N",
      description =
          "Whether 1 or 2 gateways share the planes. With 1, its kill is a total outage (${DEFAULT-VALUE}).")
  int gateways = 2;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "The length of the warm-up, and of the parts idle and list (${DEFAULT-VALUE}).")
  int seconds = 30;

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      description =
          "The longest wait for the watches after a fault, and for a planned stop (${DEFAULT-VALUE}).")
  int patienceSeconds = 120;

  @Option(
      names = "--list-mb",
      paramLabel = "N",
      description = "The size of a long list (${DEFAULT-VALUE}).")
  int listMegabytes = 100;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description =
          "The part memory compares about this many connections with a fifth of them (${DEFAULT-VALUE}).")
  int connections = 5_000;

  @Option(
      names = "--real-plane",
      paramLabel = "PROGRAM",
      description =
          "What the part kubernetes runs three times at once, in the place of ${DEFAULT-VALUE}.")
  Path realPlane = Path.of("system-test/etcd/real-plane");

  public int mostPlanes() {
    return Collections.max(sizes);
  }

  Duration patience() {
    return Duration.ofSeconds(patienceSeconds);
  }

  void check() {
    if (Collections.min(sizes) < 1 || seconds < 1 || patienceSeconds < 1 || listMegabytes < 1) {
      throw new IllegalArgumentException(
          "--planes, --seconds, --patience and --list-mb must be at least 1");
    }
    if (gateways != 1 && gateways != 2) {
      throw new IllegalArgumentException("--gateways must be 1 or 2");
    }
    if (connections < 5 * Planes.WATCHES) {
      throw new IllegalArgumentException("--connections must be at least " + 5 * Planes.WATCHES);
    }
  }
}
