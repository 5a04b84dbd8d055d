package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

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

/** A single etcd that runs on a restored snapshot, after a root has turned authentication off. */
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
    return start(server, snapshot, "root");
  }

  static RestoredEtcd start(Path server, Path snapshot, String user) throws Exception {
    boolean isOld = run(server.toString(), "--version").contains("Version: 3.4.");
    // Debian has the server and the client in two packages, which may be in different places.
    Path beside = server.resolveSibling(isOld ? "etcdctl" : "etcdutl");
    String tool = (Files.isExecutable(beside) ? beside : beside.getFileName()).toString();
    Path home = Files.createTempDirectory(snapshot.getParent(), "etcd");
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
    return open(server, home, member, Files.size(snapshot), user);
  }

  /** Starts a restored member, and checks that it serves only a user with a certificate. */
  static RestoredEtcd open(Path server, Path home, List<String> member, long bytes, String user)
      throws Exception {
    String url = "http://127.0.0.1:" + ReservedPort.next();
    String tls = "https://127.0.0.1:" + ReservedPort.next();
    Path key = home.resolve("root.key");
    Path certificate = home.resolve("root.pem");
    var _ =
        run(
            "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=%s -addext subjectAltName=IP:127.0.0.1 -keyout %s -out %s"
                .formatted(user, key, certificate)
                .split(" "));
    String asRoot =
        "etcdctl --endpoints=%s --cacert=%2$s --cert=%2$s --key=%3$s "
            .formatted(tls, certificate, key);
    List<String> start = new ArrayList<>(List.of(server.toString()));
    start.addAll(member);
    start.addAll(
        List.of(
            "--listen-client-urls=" + url + "," + tls,
            "--advertise-client-urls=" + url,
            "--listen-peer-urls=http://127.0.0.1:" + ReservedPort.next(),
            "--client-cert-auth",
            "--cert-file=" + certificate,
            "--key-file=" + key,
            "--trusted-ca-file=" + certificate,
            "--quota-backend-bytes=" + (3 * bytes + (2L << 30))));
    Process process =
        new ProcessBuilder(start)
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("etcd.log").toFile())
            .start();
    RestoredEtcd etcd = new RestoredEtcd(process, new EtcdClient(URI.create(url)));
    try {
      Await.untilTrue(
          "etcd serves or exits",
          () -> !process.isAlive() || attempt(asRoot + "get any").exitCode() == 0);
      if (!process.isAlive()) {
        throw new AssertionError(Files.readString(home.resolve("etcd.log")));
      }
      assertThat(attempt("etcdctl get any --endpoints=" + url).err())
          .contains("user name is empty");
      assertThat(attempt("etcdctl get any --user=%s:any --endpoints=%s".formatted(user, url)).err())
          .contains("authentication failed");
      var _ = attempt(asRoot + "auth disable").orFail();
      return etcd;
    } catch (Exception | AssertionError e) {
      etcd.close();
      throw e;
    }
  }

  private static Command.Ended attempt(String command) throws IOException, InterruptedException {
    return Command.run(List.of(command.split(" ")), Map.of(), Await.PATIENCE);
  }

  @Override
  public void close() {
    client.close();
    var _ = process.destroyForcibly().onExit().join();
  }
}
