package io.quorate.system.etcd;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One member of the etcd on the PATH, on free loopback ports. */
public final class OldEtcd implements AutoCloseable {
  private final Path directory;
  private final URI url;
  private final String peerUrl = "http://127.0.0.1:" + ReservedPort.next();
  private final List<String> flags;
  private final List<String> clientFlags = new ArrayList<>();
  private Process process;

  public OldEtcd(Path directory) throws IOException, InterruptedException {
    this(directory, "http", List.of(), List.of());
  }

  /** With further flags of the server, and those that etcdctl then needs. */
  OldEtcd(Path directory, String scheme, List<String> flags, List<String> clientFlags)
      throws IOException, InterruptedException {
    this.directory = Files.createDirectories(directory);
    this.url = URI.create(scheme + "://127.0.0.1:" + ReservedPort.next());
    this.flags = flags;
    this.clientFlags.addAll(clientFlags);
    start();
  }

  public URI url() {
    return url;
  }

  Path data() {
    return directory.resolve("data");
  }

  /** The flags that name the member, for a start and for a restore. */
  List<String> memberFlags() {
    return List.of(
        "--name=old",
        "--data-dir=" + data(),
        "--initial-advertise-peer-urls=" + peerUrl,
        "--initial-cluster=old=" + peerUrl);
  }

  void start() throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("etcd", "--listen-peer-urls=" + peerUrl));
    command.addAll(memberFlags());
    command.addAll(List.of("--listen-client-urls=" + url, "--advertise-client-urls=" + url));
    command.addAll(List.of("--heartbeat-interval=20", "--election-timeout=200"));
    command.addAll(List.of("--quota-backend-bytes=8000000000", "--bcrypt-cost=4"));
    command.addAll(flags);
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(directory.resolve("etcd.log").toFile()))
            .start();
    try {
      Await.untilTrue("etcd serves", () -> !process.isAlive() || ctl("get any").exitCode() == 0);
      if (!process.isAlive()) {
        throw new AssertionError(Files.readString(directory.resolve("etcd.log")));
      }
    } catch (InterruptedException | AssertionError e) {
      close();
      throw e;
    }
  }

  /** Runs etcdctl with arguments that are separated by spaces. */
  public Command.Ended ctl(String arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("etcdctl", "--endpoints=" + url));
    command.addAll(List.of("--dial-timeout=30s", "--command-timeout=30s"));
    command.addAll(clientFlags);
    command.addAll(List.of(arguments.split(" ")));
    return Command.run(command, Map.of(), Await.PATIENCE);
  }

  /** SIGKILL; {@link #start} starts it again. */
  void kill() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    kill();
  }
}
