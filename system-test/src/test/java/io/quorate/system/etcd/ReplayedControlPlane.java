package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.etcd.v3.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The requests of a Kubernetes control plane without nodes: a connection and a watch for each kind
 * of object, and about one update, one list and one progress request a second. Any error or missing
 * event fails. For one thread.
 */
final class ReplayedControlPlane {
  private static final int KINDS = 56;
  private static final String OBJECT = "x".repeat(500);

  private final List<EtcdClient> connections = new ArrayList<>();
  private final List<EtcdClient.Messages<WatchResponse>> watches = new ArrayList<>();
  private final long[] revisions;
  private int steps;

  ReplayedControlPlane(EtcdClient signedIn) {
    this(signedIn, KINDS);
  }

  ReplayedControlPlane(EtcdClient signedIn, int kinds) {
    revisions = new long[kinds];
    for (int kind = 0; kind < kinds; kind++) {
      connections.add(signedIn.another());
      watches.add(connections.get(kind).watches());
      watches
          .get(kind)
          .send(
              WatchRequest.newBuilder()
                  .setCreateRequest(
                      WatchCreateRequest.newBuilder()
                          .setKey(bytes(prefix(kind) + "/"))
                          .setRangeEnd(bytes(prefix(kind) + "0"))
                          .setPrevKv(true)
                          .setProgressNotify(true)));
      assertThat(watches.get(kind).next())
          .returns(true, WatchResponse::getCreated)
          .returns(false, WatchResponse::getCanceled);
    }
  }

  private static String prefix(int kind) {
    return "/registry/kind-" + kind;
  }

  /** Sends the requests of one second. */
  void step() {
    int kind = steps++ % revisions.length;
    EtcdClient client = connections.get(kind);
    TxnResponse updated = client.putIf(prefix(kind) + "/object", revisions[kind], OBJECT);
    assertThat(updated.getSucceeded()).isTrue();
    revisions[kind] = updated.getHeader().getRevision();
    assertThat(
            client
                .range(
                    RangeRequest.newBuilder()
                        .setKey(bytes(prefix(kind) + "/"))
                        .setRangeEnd(bytes(prefix(kind) + "0"))
                        .setLimit(500))
                .getKvs(0)
                .getModRevision())
        .isEqualTo(revisions[kind]);

    var watch = watches.get(kind);
    assertThat(
            nextThat(watch, response -> response.getEventsCount() > 0)
                .getEvents(0)
                .getKv()
                .getModRevision())
        .isEqualTo(revisions[kind]);
    watch.send(WatchRequest.newBuilder().setProgressRequest(EmptyRequest.getDefaultInstance()));
    assertThat(nextThat(watch, response -> response.getWatchId() == -1).getHeader().getRevision())
        .isEqualTo(revisions[kind]);
  }

  private static WatchResponse nextThat(
      EtcdClient.Messages<WatchResponse> watch, Predicate<WatchResponse> isWanted) {
    return Stream.generate(watch::next)
        .filter(isWanted.or(WatchResponse::getCanceled))
        .findFirst()
        .orElseThrow();
  }
}
