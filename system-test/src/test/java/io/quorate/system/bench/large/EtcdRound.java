package io.quorate.system.bench.large;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.bench.wire.Server;
import io.quorate.system.bench.CpuMeter;
import io.quorate.system.bench.WriteBack;
import io.quorate.system.bench.etcd.EtcdApi;
import io.quorate.system.bench.etcd.EtcdPeer;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The phases of one round that are compared with etcd, on a new cluster of it. */
public final class EtcdRound {
  private static final int PROBE_TIMEOUT_MS = 3_000;
  private static final int CHECK_TIMEOUT_MS = 120_000;

  private final EtcdPeer etcd;
  private final Dataset dataset;
  private final Confinement confinement;
  private final Recorder recorder;

  private EtcdRound(EtcdPeer etcd, Dataset dataset, Confinement confinement, Recorder recorder) {
    this.confinement = confinement;
    this.etcd = etcd;
    this.dataset = dataset;
    this.recorder = recorder;
  }

  /** Runs a round, and removes its files. */
  public static void run(Round round, Recorder recorder) throws IOException, InterruptedException {
    Path directory = Distribution.find().workDirectory("large-etcd");
    Distribution.deleteTree(directory);
    try (Confinement confinement = new Confinement(round);
        EtcdPeer etcd = new EtcdPeer(directory, round.nodes())) {
      new EtcdRound(etcd, round.dataset(), confinement, recorder).run(round.phases());
    } finally {
      Distribution.deleteTree(directory);
    }
  }

  private void run(Set<Phase> phases) throws IOException, InterruptedException {
    confinement.add(etcd.pids().values());
    load();
    verify(phases.contains(Phase.CRASH) ? crash() : etcd.awaitLeader());
    if (phases.contains(Phase.COLD)) {
      Server leader = Server.http2(etcd.awaitLeader());
      new RandomRequests(dataset, confinement, recorder, load -> EtcdApi.protocol(leader, load))
          .measureCold(etcd.pids().size(), Quantity.ETCD_COLD_GETS, Quantity.ETCD_COLD_PUTS);
    }
  }

  private void load() throws IOException, InterruptedException {
    WriteBack.await();
    Map<String, Long> pids = new LinkedHashMap<>(etcd.pids());
    pids.put("loader", ProcessHandle.current().pid());
    CpuMeter meter = new CpuMeter(pids);
    long begun = System.nanoTime();
    EtcdLoader.load(etcd, dataset);
    recorder.elapsed(Quantity.ETCD_LOAD, begun, meter.usedMicros());
  }

  /** Returns the member that first served a linearizable read and a write again. */
  private URI crash() throws IOException, InterruptedException {
    long begun = System.nanoTime();
    etcd.kill();
    etcd.start();
    confinement.add(etcd.pids().values());
    List<Callable<URI>> probes = etcd.clientUrls().stream().map(this::untilServing).toList();
    // A member that is still starting accepts connections and lets them wait.
    ExecutorService threads = Executors.newFixedThreadPool(probes.size());
    try {
      URI first = threads.invokeAny(probes);
      recorder.elapsed(Quantity.ETCD_CRASH, begun, CpuMeter.sinceStart(etcd.pids()));
      return first;
    } catch (ExecutionException e) {
      throw new IOException("etcd does not serve again", e);
    } finally {
      threads.shutdownNow();
    }
  }

  private Callable<URI> untilServing(URI member) {
    return () -> Await.value(member + " serves", QuorateRound.DEADLINE, () -> probe(member));
  }

  private URI probe(URI member) throws IOException {
    try (HttpConnection connection = new HttpConnection(member, PROBE_TIMEOUT_MS)) {
      requireValue(connection, dataset.keys() - 1);
      var _ = call(connection, "put", Json.object().put("key", "probe".getBytes(UTF_8)));
      return member;
    }
  }

  private void verify(URI member) throws IOException, InterruptedException {
    ObjectNode all =
        Json.object()
            .put("key", "key".getBytes(UTF_8))
            .put("range_end", "kez".getBytes(UTF_8))
            .put("count_only", true);
    try (HttpConnection connection = new HttpConnection(member, CHECK_TIMEOUT_MS)) {
      JsonNode counted =
          Await.value("a count", Await.PATIENCE, () -> call(connection, "range", all));
      if (counted.path("count").asLong() != dataset.keys()) {
        throw new AssertionError("etcd does not have " + dataset.keys() + " keys: " + counted);
      }
      for (int number : dataset.sample()) {
        requireValue(connection, number);
      }
    }
  }

  private void requireValue(HttpConnection connection, int number) throws IOException {
    JsonNode read = call(connection, "range", Json.object().put("key", dataset.key(number)));
    if (!Arrays.equals(read.at("/kvs/0/value").binaryValue(), dataset.value(number))) {
      throw new AssertionError("etcd does not have the value of key " + number + ": " + read);
    }
  }

  private static JsonNode call(HttpConnection connection, String method, ObjectNode request)
      throws IOException {
    byte[] body = request.toString().getBytes(UTF_8);
    Response response =
        connection.send("POST", "/v3/kv/" + method, body, "Content-Type", "application/json");
    if (response.status() != 200) {
      throw new IOException(method + " answered " + response);
    }
    return response.json();
  }
}
