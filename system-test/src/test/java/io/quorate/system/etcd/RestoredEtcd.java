package io.quorate.system.etcd;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A single etcd that runs on a restored snapshot. */
record RestoredEtcd(Process process, EtcdClient client) implements AutoCloseable {
  /** Every etcd on the PATH, so that one run can test several releases. */
  static List<Path> servers() {
    return Stream.of(System.getenv("PATH").split(":", -1))
        .map(directory -> Path.of(directory, "etcd"))
        .filter(Files::isExecutable)
        .filter(server -> !server.startsWith("/bin"))
        .distinct()
        .toList();
  }

  private static String run(String... command) throws IOException, InterruptedException {
    return Command.run(List.of(command), Map.of(), Await.PATIENCE).orFail().out();
  }

  /**
   * Checks and restores a snapshot with the tool of the server's release, and starts the server.
   */
  static RestoredEtcd start(Path server, Path snapshot) throws Exception {
    boolean isOld = run(server.toString(), "--version").contains("Version: 3.4.");
    // Debian has the server and the client in two packages, which may be in different places.
    Path beside = server.resolveSibling(isOld ? "etcdctl" : "etcdutl");
    String tool = (Files.isExecutable(beside) ? beside : beside.getFileName()).toString();
    Path home = Files.createTempDirectory(snapshot.getParent(), "etcd");
    String url = "http://127.0.0.1:" + ReservedPort.next();
    String peer = "http://127.0.0.1:" + ReservedPort.next();
    List<String> member =
        List.of(
            "--data-dir=" + home.resolve("data"),
            "--initial-cluster=default=" + peer,
            "--initial-advertise-peer-urls=" + peer);
    System.out.print(server + ": " + run(tool, "snapshot", "status", snapshot.toString()));
    List<String> restore =
        new ArrayList<>(List.of(tool, "snapshot", "restore", snapshot.toString()));
    restore.addAll(member);
    var _ = run(restore.toArray(String[]::new));

    List<String> start = new ArrayList<>(List.of(server.toString()));
    start.addAll(member);
    start.addAll(
        List.of(
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url,
            "--listen-peer-urls=" + peer,
            "--quota-backend-bytes=" + (3 * Files.size(snapshot) + (2L << 30))));
    Process process =
        new ProcessBuilder(start)
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("etcd.log").toFile())
            .start();
    RestoredEtcd etcd = new RestoredEtcd(process, new EtcdClient(URI.create(url)));
    try {
      Await.untilTrue(
          "etcd serves or exits",
          () ->
              !process.isAlive()
                  || Command.run(
                              List.of("etcdctl", "--endpoints", url, "endpoint", "health"),
                              Map.of(),
                              Await.PATIENCE)
                          .exitCode()
                      == 0);
      if (!process.isAlive()) {
        throw new AssertionError(Files.readString(home.resolve("etcd.log")));
      }
      return etcd;
    } catch (Exception | AssertionError e) {
      etcd.close();
      throw e;
    }
  }

  @Override
  public void close() {
    client.close();
    var _ = process.destroyForcibly().onExit().join();
  }
}
