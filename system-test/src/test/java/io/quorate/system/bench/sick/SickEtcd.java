package io.quorate.system.bench.sick;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.bench.etcd.EtcdPeer;
import io.quorate.system.fault.inject.Sickness;
import io.quorate.system.fault.inject.Victim;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.net.Network;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Three members of etcd, each in a network namespace. The client writes to a healthy member, which
 * forwards to the leader as Quorate's gateway does.
 */
final class SickEtcd implements SickSide, AutoCloseable {
  static final List<String> MEMBERS = List.of("e0", "e1", "e2");

  private static final int TIMEOUT_MS = 15_000;
  private static final String PUT = "{\"key\":\"c2ljaw==\",\"value\":\"MQ==\"}";

  private final Network network;
  private final EtcdPeer peer;
  private final Map<String, String> membersById = new HashMap<>();
  private URI healthy;
  private HttpConnection writer;

  /** The network must have the hosts {@link #MEMBERS}. */
  SickEtcd(Network network) throws IOException, InterruptedException {
    this.network = network;
    network.useCubic();
    Path directory = Distribution.find().workDirectory("sick-etcd");
    Distribution.deleteTree(directory);
    this.peer =
        new EtcdPeer(
            directory,
            MEMBERS.stream().map(this::host).toList(),
            EtcdPeer.Security.PLAINTEXT,
            List.of("--log-level=info"));
    this.healthy = peer.awaitLeader();
    this.writer = new HttpConnection(healthy, TIMEOUT_MS);
  }

  /** A goroutine has no thread of its own that a debugger could stop. */
  static boolean canSuffer(Sickness sickness) {
    return sickness != Sickness.HUNG_APPLY;
  }

  private EtcdPeer.Host host(String member) {
    List<String> prefix = new ArrayList<>(network.entering(member));
    prefix.add("setsid");
    prefix.addAll(Sickness.LOG_PIPE);
    return new EtcdPeer.Host(network.address(member), prefix);
  }

  @Override
  public Victim prepare(SickCase sickCase) throws InterruptedException {
    List<URI> urls = peer.clientUrls();
    for (int i = 0; i < urls.size(); i++) {
      URI url = urls.get(i);
      // A member responds when it has applied the put, and so all earlier entries.
      JsonNode put = Await.value(url + " serves", Await.PATIENCE, () -> post(url, "kv/put", PUT));
      membersById.put(put.required("header").required("member_id").asText(), MEMBERS.get(i));
    }
    int leader = urls.indexOf(peer.awaitLeader());
    int next = (leader + 1) % urls.size();
    boolean isLeader = sickCase.role() == SickCase.Role.LEADER;
    int victim = isLeader ? leader : next;
    healthy = urls.get(isLeader ? next : leader);
    writer.close();
    writer = new HttpConnection(healthy, TIMEOUT_MS);
    String member = MEMBERS.get(victim);
    long pid = Objects.requireNonNull(peer.pids().get(member));
    return new Victim(member, pid, network, () -> requestDefragmentation(urls.get(victim)));
  }

  /** A member logs this request before it takes a lock, so a blocked log delays the response. */
  private static void requestDefragmentation(URI member) throws IOException {
    try (HttpConnection connection = new HttpConnection(member, 500)) {
      throw new IOException(
          "etcd responded without a log line: "
              + connection.send("POST", "/v3/maintenance/defragment", "{}".getBytes(UTF_8)));
    } catch (SocketTimeoutException expected) {
      // The injection checks that the member is blocked in its log.
    }
  }

  @Override
  public void write() throws IOException {
    var _ = post(writer, "kv/put", PUT);
  }

  @Override
  public Leadership leadership() throws IOException {
    JsonNode status = post(healthy, "maintenance/status", "{}");
    String leader = membersById.getOrDefault(status.path("leader").asText(), "");
    return new Leadership(status.required("raftTerm").asLong(), leader);
  }

  private static JsonNode post(URI member, String method, String body) throws IOException {
    try (HttpConnection connection = new HttpConnection(member, TIMEOUT_MS)) {
      return post(connection, method, body);
    }
  }

  private static JsonNode post(HttpConnection connection, String method, String body)
      throws IOException {
    Response response = connection.send("POST", "/v3/" + method, body.getBytes(UTF_8));
    if (response.status() != 200) {
      throw new IOException(response.status() + " " + response.text().strip());
    }
    return response.json();
  }

  @Override
  public boolean hasFindings() {
    return false;
  }

  @Override
  public Optional<String> finding(String host, Sickness sickness) {
    return Optional.empty();
  }

  @Override
  public void close() {
    writer.close();
    peer.close();
  }
}
