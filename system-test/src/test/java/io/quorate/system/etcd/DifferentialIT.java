package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.quorate.etcd.v3.CompactionRequest;
import io.quorate.etcd.v3.DeleteRangeResponse;
import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.etcd.v3.Event;
import io.quorate.etcd.v3.HeaderResponse;
import io.quorate.etcd.v3.LeaseGrantRequest;
import io.quorate.etcd.v3.LeaseLeasesResponse;
import io.quorate.etcd.v3.LeaseRequest;
import io.quorate.etcd.v3.LeaseResponse;
import io.quorate.etcd.v3.LeaseTimeToLiveRequest;
import io.quorate.etcd.v3.LeaseTimeToLiveResponse;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.PutResponse;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.RangeStreamResponse;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.etcd.v3.WatchResponse;
import io.quorate.system.bench.etcd.EtcdPeer;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.LongTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same seeded requests to etcd 3.7 and to a tenant, and compares responses, errors and
 * events. {@code -Detcd.seed} repeats a run, and {@code -Detcd.requests} sets its length.
 */
@LongTest
class DifferentialIT {
  private static final int MAX_WATCHES = 4;

  private final Renumbering numbers = new Renumbering();
  private final Deque<Watched> watches = new ArrayDeque<>();
  private final Map<String, Integer> outcomes = new TreeMap<>();
  private EtcdClient etcd;
  private EtcdClient quorate;
  private long compactRevision;

  /** One watch on both sides, each on a stream of its own. */
  private record Watched(
      WatchCreateRequest request,
      long compactRevision,
      EtcdClient.Messages<WatchResponse> etcd,
      EtcdClient.Messages<WatchResponse> quorate) {}

  @Test
  @Timeout(value = 40, unit = TimeUnit.MINUTES)
  void responsesEventsAndErrorsAreThoseOfEtcd(@TempDir Path directory) throws Exception {
    Programs.assume("etcd");
    String version = Command.run(List.of("etcd", "--version"), Map.of(), Await.PATIENCE).out();
    Assumptions.assumeTrue(
        version.contains("Version: 3.7."), "the etcd on the PATH is not of release 3.7");
    long seed = Long.getLong("etcd.seed", new Random().nextLong());
    System.out.println("-Detcd.seed=" + seed);
    try (EtcdPeer peer = new EtcdPeer(directory, 1);
        EtcdCluster cluster = EtcdCluster.start("etcd-differential", 1, false);
        EtcdClient ofEtcd = new EtcdClient(peer.awaitLeader());
        EtcdClient ofQuorate = cluster.client()) {
      etcd = ofEtcd;
      quorate = ofQuorate;
      Random random = new Random(seed);
      RandomRequests requests = new RandomRequests(random, numbers::current);
      numbers.saw(
          quorate
              .range(RangeRequest.newBuilder().setKey(EtcdClient.bytes("a")))
              .getHeader()
              .getRevision());
      for (int i = Integer.getInteger("etcd.requests", 50_000); i > 0; i--) {
        step(random, requests);
      }
      endWatches(0);
    }
    outcomes.forEach((outcome, count) -> System.out.println(count + " " + outcome));
    assertThat(outcomes).containsKeys("events", "Txn ok", "Compact ok");
  }

  private void step(Random random, RandomRequests requests) {
    int draw = random.nextInt(1_000);
    if (draw < 250) {
      compare("KV/Range", requests.range(), RangeResponse.getDefaultInstance());
    } else if (draw < 270) {
      compare("KV/RangeStream", requests.range(), RangeResponse.getDefaultInstance());
    } else if (draw < 500) {
      compare("KV/Put", requests.put(), PutResponse.getDefaultInstance());
    } else if (draw < 560) {
      compare("KV/DeleteRange", requests.delete(true), DeleteRangeResponse.getDefaultInstance());
    } else if (draw < 920) {
      compare("KV/Txn", requests.txn(3), TxnResponse.getDefaultInstance());
    } else if (draw < 990) {
      lease(random, requests.lease());
    } else if (draw < 998) {
      endWatches(MAX_WATCHES - 1);
      watch(requests.watch());
    } else {
      // etcd cancels a watch that has not caught up yet, which depends on its timers.
      endWatches(0);
      long revision = requests.revision();
      if (compare(
          "KV/Compact",
          CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build(),
          HeaderResponse.getDefaultInstance())) {
        compactRevision = revision;
      }
    }
  }

  private void lease(Random random, long id) {
    LeaseRequest lease = LeaseRequest.newBuilder().setID(id).build();
    switch (random.nextInt(7)) {
      case 0, 1, 2 -> {
        long ttl = random.nextInt(20) == 0 ? Long.MAX_VALUE : 100_000 + random.nextInt(3);
        compare(
            "Lease/LeaseGrant",
            LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build(),
            LeaseResponse.getDefaultInstance());
      }
      case 3 -> compare("Lease/LeaseRevoke", lease, HeaderResponse.getDefaultInstance());
      case 4 -> compare("Lease/LeaseKeepAlive", lease, LeaseResponse.getDefaultInstance());
      case 5 ->
          compare(
              "Lease/LeaseTimeToLive",
              LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(random.nextBoolean()).build(),
              LeaseTimeToLiveResponse.getDefaultInstance());
      default ->
          compare(
              "Lease/LeaseLeases",
              EmptyRequest.getDefaultInstance(),
              LeaseLeasesResponse.getDefaultInstance());
    }
  }

  /** Returns whether the request succeeded. */
  private boolean compare(String method, Message request, Message prototype) {
    Object expected =
        outcome(() -> Differences.remove(request, call(etcd, method, request, prototype)));
    Object actual =
        outcome(() -> {
          Message response = call(quorate, method, numbers.toTenant(request), prototype);
          numbers.saw(Differences.revisionOf(response));
          return Differences.remove(request, numbers.toEtcd(response));
        });
    assertThat(actual).as(() -> method + " " + request).isEqualTo(expected);
    count(
        method.substring(method.indexOf('/') + 1)
            + " "
            + (expected instanceof String error ? error : "ok"),
        1);
    return expected instanceof Message;
  }

  private void count(String outcome, int more) {
    outcomes.merge(outcome, more, Integer::sum);
  }

  private static Object outcome(Supplier<Message> call) {
    try {
      return call.get();
    } catch (EtcdClient.Failure e) {
      return e.getMessage();
    }
  }

  private static Message call(
      EtcdClient client, String method, Message request, Message prototype) {
    if (!method.equals("KV/RangeStream")) {
      return client.call("etcdserverpb." + method, request, prototype);
    }
    try (var chunks =
        client.open("etcdserverpb." + method, RangeStreamResponse.getDefaultInstance())) {
      chunks.sendLast(request);
      RangeResponse.Builder whole = RangeResponse.newBuilder();
      while (!whole.hasHeader()) {
        whole.mergeFrom(chunks.next().getRangeResponse());
      }
      chunks.awaitEnd();
      return whole.build();
    }
  }

  private void watch(WatchCreateRequest request) {
    Watched watch = new Watched(request, compactRevision, etcd.watches(), quorate.watches());
    watch.etcd().send(WatchRequest.newBuilder().setCreateRequest(request));
    watch.quorate().send(WatchRequest.newBuilder().setCreateRequest(numbers.toTenant(request)));
    boolean isOpen = !compareNext(watch).getCanceled();
    if (isOpen && request.getStartRevision() > 0 && request.getStartRevision() < compactRevision) {
      assertThat(compareNext(watch).getCompactRevision()).isEqualTo(compactRevision);
      count("watches compacted", 1);
      isOpen = false;
    }
    if (isOpen) {
      watches.add(watch);
    } else {
      watch.etcd().close();
      watch.quorate().close();
    }
  }

  private WatchResponse compareNext(Watched watch) {
    Message expected = Differences.remove(watch.request(), watch.etcd().next());
    assertThat(Differences.remove(watch.request(), numbers.toEtcd(watch.quorate().next())))
        .as("watch " + watch.request())
        .isEqualTo(expected);
    return (WatchResponse) expected;
  }

  /** Compares the events of the oldest watches, and closes them. */
  private void endWatches(int kept) {
    if (watches.size() > kept) {
      // A watch that starts in the future gets no progress notification.
      compare(
          "KV/Put",
          PutRequest.newBuilder().setKey(EtcdClient.bytes("tick")).build(),
          PutResponse.getDefaultInstance());
    }
    while (watches.size() > kept) {
      Watched watch = watches.remove();
      List<Event> expected =
          Differences.remove(events(watch.etcd(), response -> response), watch.compactRevision());
      List<Event> actual = events(watch.quorate(), numbers::toEtcd);
      assertThat(actual)
          .isSortedAccordingTo(Comparator.comparingLong(event -> event.getKv().getModRevision()));
      assertThat(Differences.remove(actual, watch.compactRevision()))
          .as("watch " + watch.request())
          .isEqualTo(expected);
      count("events", expected.size());
    }
  }

  /** Reads a watch up to a progress notification at the current revision. */
  private List<Event> events(
      EtcdClient.Messages<WatchResponse> stream, UnaryOperator<WatchResponse> renumber) {
    List<Event> events = new ArrayList<>();
    try (stream) {
      for (int attempt = 0; attempt < 1_000; attempt++) {
        stream.send(
            WatchRequest.newBuilder().setProgressRequest(EmptyRequest.getDefaultInstance()));
        Supplier<Optional<WatchResponse>> poll =
            () -> stream.poll(Duration.ofMillis(50)).map(renumber);
        for (Optional<WatchResponse> next = poll.get(); next.isPresent(); next = poll.get()) {
          events.addAll(next.get().getEventsList());
          if (next.get().getWatchId() == -1) {
            assertThat(next.get().getHeader().getRevision()).isEqualTo(numbers.current());
            return events;
          }
        }
      }
    }
    throw new AssertionError("no progress notification");
  }
}
