package io.quorate.system.bench.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.model.certs.CertificateKind;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;

/**
 * Members of etcd, by default three on loopback, to compare with on the same machine in the same
 * run.
 */
public final class EtcdPeer implements AutoCloseable {

  /** The benchmarks use fixed ports from this one on. */
  public static final int FIRST_PORT = Integer.getInteger("etcd.port", 23790);

  private static final String CERTIFICATE = "member";

  /**
   * Where a member runs.
   *
   * @param entering the prefix that makes a command run there
   */
  public record Host(String address, List<String> entering) {
    public static final Host LOOPBACK = new Host("127.0.0.1", List.of());
  }

  /** With TLS, the members also use mutual TLS between each other. */
  public enum Security {
    PLAINTEXT,
    TLS,
    CLIENT_CERTIFICATES
  }

  private final Path directory;
  private final Security security;
  private final List<String> flags;
  private final List<Host> hosts;
  private final Map<String, Process> members = new ConcurrentSkipListMap<>();
  private final Thread reaper =
      new Thread(() -> members.values().forEach(Process::destroyForcibly), "etcd-reaper");

  /** Returns when the members have a leader. They end at the latest with this JVM. */
  public EtcdPeer(Path directory) throws IOException, InterruptedException {
    this(directory, 3);
  }

  /** The same with another number of members. */
  public EtcdPeer(Path directory, int size) throws IOException, InterruptedException {
    this(directory, Collections.nCopies(size, Host.LOOPBACK));
  }

  /** The same with one member on each host. */
  public EtcdPeer(Path directory, List<Host> hosts) throws IOException, InterruptedException {
    this(directory, hosts, Security.PLAINTEXT, List.of());
  }

  /** The same with TLS, or with flags that add to the usual ones or override them. */
  public EtcdPeer(Path directory, List<Host> hosts, Security security, List<String> flags)
      throws IOException, InterruptedException {
    this.security = security;
    this.flags = flags;
    this.hosts = hosts;
    this.directory = Files.createDirectories(directory);
    if (authority().isPresent()) {
      CertificateAuthority authority = authority().orElseThrow();
      authority.create();
      List<String> addresses = hosts.stream().map(Host::address).distinct().toList();
      authority.issue(CertificateKind.NODE, CERTIFICATE, List.of(), addresses, Duration.ofDays(2));
    }
    Runtime.getRuntime().addShutdownHook(reaper);
    try {
      start();
      var _ = awaitLeader();
    } catch (IOException | InterruptedException | RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  /** The authority of the members' certificates, and of their clients'; empty without TLS. */
  public Optional<CertificateAuthority> authority() {
    return security == Security.PLAINTEXT
        ? Optional.empty()
        : Optional.of(new CertificateAuthority(directory.resolve("certs")));
  }

  /** Starts the members that don't run on the data that they have, and does not wait for them. */
  public void start() throws IOException {
    StringBuilder cluster = new StringBuilder();
    for (int i = 0; i < hosts.size(); i++) {
      cluster.append(i == 0 ? "" : ",").append("e").append(i).append('=').append(peerUrl(i));
    }
    for (int i = 0; i < hosts.size(); i++) {
      Process running = members.get("e" + i);
      if (running == null || !running.isAlive()) {
        members.put("e" + i, member(i, cluster.toString()));
      }
    }
  }

  /** SIGKILL for all members at once; returns when they are gone. */
  public void kill() throws InterruptedException {
    members.values().forEach(Process::destroyForcibly);
    for (Process process : members.values()) {
      process.waitFor();
    }
  }

  /** The process of the member with this client address. */
  public Process process(URI clientUrl) {
    return Objects.requireNonNull(members.get("e" + clientUrls().indexOf(clientUrl)));
  }

  private Process member(int i, String cluster) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            "etcd",
            "--name",
            "e" + i,
            "--data-dir",
            directory.resolve("e" + i).toString(),
            "--listen-client-urls",
            clientUrl(i),
            "--advertise-client-urls",
            clientUrl(i),
            "--listen-peer-urls",
            peerUrl(i),
            "--initial-advertise-peer-urls",
            peerUrl(i),
            "--initial-cluster",
            cluster,
            "--initial-cluster-state",
            "new",
            "--quota-backend-bytes",
            "16000000000",
            "--log-level",
            "error");
    authority().ifPresent(authority -> builder.command().addAll(tlsFlags(i, authority)));
    builder.command().addAll(flags);
    builder.command().addAll(0, hosts.get(i).entering());
    return builder
        .redirectErrorStream(true)
        .redirectOutput(Redirect.appendTo(directory.resolve("e" + i + ".log").toFile()))
        .start();
  }

  private List<String> tlsFlags(int i, CertificateAuthority authority) {
    List<String> all = new ArrayList<>();
    all.add("--listen-client-http-urls=" + httpUrl(clientUrls().get(i)));
    all.addAll(certificateFlags("--", authority, security == Security.CLIENT_CERTIFICATES));
    all.addAll(certificateFlags("--peer-", authority, true));
    return all;
  }

  private static List<String> certificateFlags(
      String prefix, CertificateAuthority authority, boolean isMutual) {
    List<String> all = new ArrayList<>();
    all.add(prefix + "cert-file=" + authority.certificate(CERTIFICATE));
    all.add(prefix + "key-file=" + authority.privateKey(CERTIFICATE));
    if (isMutual) {
      all.add(prefix + "client-cert-auth");
      all.add(prefix + "trusted-ca-file=" + authority.certificateFile());
    }
    return all;
  }

  /**
   * Where the member with this client address serves JSON and its probes. With TLS, that is a port
   * of its own, as etcd recommends: on a shared port, gRPC would pass through Go's slower HTTP
   * server. The port needs no client certificate.
   */
  public URI httpUrl(URI clientUrl) {
    if (security == Security.PLAINTEXT) {
      return clientUrl;
    }
    String scheme = security == Security.TLS ? "https://" : "http://";
    return URI.create(
        scheme + clientUrl.getHost() + ":" + (clientUrl.getPort() + 2 * hosts.size()));
  }

  private String scheme() {
    return security == Security.PLAINTEXT ? "http://" : "https://";
  }

  private String clientUrl(int i) {
    return scheme() + hosts.get(i).address() + ":" + (FIRST_PORT + 2 * i);
  }

  private String peerUrl(int i) {
    return scheme() + hosts.get(i).address() + ":" + (FIRST_PORT + 2 * i + 1);
  }

  public List<URI> clientUrls() {
    return IntStream.range(0, hosts.size()).mapToObj(i -> URI.create(clientUrl(i))).toList();
  }

  /** The leader's client address: the shortest way, as one would configure it for speed. */
  public URI awaitLeader() throws InterruptedException {
    return Await.value("etcd has a leader", Duration.ofSeconds(60), () -> leader().orElseThrow());
  }

  private Optional<URI> leader() throws IOException {
    for (URI url : clientUrls()) {
      try (HttpConnection connection = new HttpConnection(httpUrl(url), 2_000)) {
        Response answer =
            connection.send(
                "POST",
                "/v3/maintenance/status",
                "{}".getBytes(StandardCharsets.UTF_8),
                "Content-Type",
                "application/json");
        JsonNode status = Json.parse(answer.text());
        String leader = status.path("leader").asText("");
        if (!leader.isEmpty() && leader.equals(status.path("header").path("member_id").asText())) {
          return Optional.of(url);
        }
      }
    }
    return Optional.empty();
  }

  public Map<String, Long> pids() {
    Map<String, Long> pids = new LinkedHashMap<>();
    members.forEach((name, process) -> pids.put(name, process.pid()));
    return pids;
  }

  @Override
  public void close() {
    try {
      kill();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Runtime.getRuntime().removeShutdownHook(reaper);
  }
}
