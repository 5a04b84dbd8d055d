package io.quorate.system.bench.fleet;

import io.quorate.system.bench.EtcdSide;
import io.quorate.system.bench.fleet.FleetOptions.Part;
import io.quorate.system.bench.fleet.FleetOptions.Product;
import io.quorate.system.bench.fleet.FleetResults.Case;
import io.quorate.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts for one system and one size of the fleet, on one new cluster. After a part has failed,
 * the cluster's state is unknown, so the remaining parts are reported as not run.
 */
public final class FleetRun {
  private static final Pattern OPEN_FILES = Pattern.compile("Max open files +\\d+ +(\\d+)");

  /** The descriptors that a process needs besides those of the planes' connections. */
  private static final int OTHER_FILES = 500;

  private final FleetOptions options;
  private final Path program;
  private final FleetResults results;
  private final int size;
  private final Product system;
  private final List<Case> cases;
  private final boolean measuresMemory;

  private FleetRun(
      FleetOptions options, Path program, FleetResults results, int size, Product system) {
    this.options = options;
    this.program = program;
    this.results = results;
    this.size = size;
    this.system = system;
    this.cases =
        EnumSet.copyOf(options.parts).stream()
            .filter(part -> part != Part.MEMORY)
            .map(part -> new Case(size, part, system))
            .toList();
    this.measuresMemory =
        options.parts.contains(Part.MEMORY)
            && system == Product.QUORATE
            && size == options.sizes.get(0);
  }

  public static FleetResults measureAll(FleetOptions options)
      throws IOException, InterruptedException {
    options.check();
    FleetResults results = new FleetResults();
    if (options.systems.contains(Product.ETCD)) {
      results.note("The other system is " + EtcdSide.version() + ".");
    }
    if (options.parts.contains(Part.LIST)) {
      results.note("A long list has " + options.listMegabytes + " MB.");
    }
    if (options.parts.stream().allMatch(Part.MEMORY::equals)
        && !options.systems.contains(Product.QUORATE)) {
      throw new IllegalArgumentException("the part memory measures only Quorate");
    }
    Path program = Planes.build();
    for (int size : options.sizes) {
      for (Product system : options.systems) {
        new FleetRun(options, program, results, size, system).run();
      }
    }
    return results;
  }

  private void run() throws InterruptedException {
    if (cases.isEmpty() && !measuresMemory) {
      return;
    }
    try {
      checkOpenFiles();
      try (FleetStore store = system == Product.QUORATE ? new FleetQuorate() : new FleetEtcd()) {
        System.out.println("creating the planes' credentials for " + system.title);
        int tenants = cases.isEmpty() ? 0 : size + FleetParts.OTHER_TENANTS;
        store.admit(Math.max(tenants, measuresMemory ? watchers() : 0));
        if (measuresMemory && store instanceof FleetQuorate quorate) {
          measureMemory(quorate);
        }
        if (!cases.isEmpty()) {
          if (options.gateways == 2 && store instanceof FleetQuorate quorate) {
            quorate.addGateway();
          }
          measureParts(store);
        }
      }
    } catch (IOException | AssertionError e) {
      results.fail(size + " planes, " + system.title, String.valueOf(e.getMessage()));
      cases.forEach(skipped -> results.addNotRun(skipped, reason(e)));
    }
  }

  /** One gateway holds all connections. Two members of etcd share them while the third is down. */
  private void checkOpenFiles() throws IOException {
    int ofServer = system == Product.QUORATE ? size : (size + 1) / 2;
    int planes = Math.max(ofServer, Math.min(size, Planes.PER_PROCESS));
    int needed = planes * Planes.WATCHES + OTHER_FILES;
    Matcher limit = OPEN_FILES.matcher(Files.readString(Path.of("/proc/self/limits")));
    if (!cases.isEmpty() && limit.find() && Long.parseLong(limit.group(1)) < needed) {
      throw new IOException(
          "a process needs " + needed + " open files, but `ulimit -Hn` is " + limit.group(1));
    }
  }

  private int watchers() {
    return Math.round((float) options.connections / Planes.WATCHES);
  }

  /** On a gateway of its own, so that the planes don't get one that has grown or is warm. */
  private void measureMemory(FleetQuorate quorate) throws IOException, InterruptedException {
    int more = watchers();
    int fewer = Math.round(more / 5f);
    System.out.println("opening " + more * Planes.WATCHES + " connections");
    ServerProcess gateway = quorate.startSecondGateway();
    try (Planes watchers = new Planes(program, quorate, quorate.backends().subList(1, 2))) {
      watchers.startWatchers(1, fewer);
      GatewayMemory before = GatewayMemory.of(gateway.pid());
      watchers.startWatchers(1 + fewer, more - fewer);
      GatewayMemory after = GatewayMemory.of(gateway.pid());
      watchers.awaitWatches(options.patience());
      results.check("memory", watchers.takeTally());
      results.addMemory(fewer * Planes.WATCHES, before, more * Planes.WATCHES, after);
    } catch (IOException | AssertionError e) {
      results.fail("memory", reason(e));
    } finally {
      quorate.kill(gateway);
    }
  }

  private void measureParts(FleetStore store) throws IOException, InterruptedException {
    try (Planes planes = new Planes(program, store, store.backends())) {
      System.out.println("starting " + size + " planes on " + system.title);
      try {
        planes.startPlanes(1, size);
      } finally {
        results.check("the start", planes.takeTally());
      }
      System.out.println("warming up");
      TimeUnit.SECONDS.sleep(options.seconds);
      FleetParts parts = new FleetParts(options, program, store, planes, results, size);
      for (Case measured : cases) {
        try {
          parts.measure(measured);
        } catch (IOException | AssertionError e) {
          results.addFailed(measured, reason(e), planes.takeTally());
          cases.forEach(skipped -> results.addNotRun(skipped, "an earlier part failed"));
          return;
        }
      }
      results.check("the end", planes.takeTally());
    }
  }

  /** Fits into a table's cell. */
  private static String reason(Throwable failure) {
    return String.valueOf(failure.getMessage()).lines().findFirst().orElse("").replace('|', '/');
  }
}
