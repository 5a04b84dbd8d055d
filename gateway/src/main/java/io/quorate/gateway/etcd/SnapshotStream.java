package io.quorate.gateway.etcd;

import com.google.protobuf.ByteString;
import io.quorate.etcd.v3.SnapshotResponse;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.model.access.Authorizer;
import io.quorate.proto.etcd.EtcdSnapshotWriter;
import io.quorate.proto.etcd.SnapshotPlan;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Sends one snapshot, as fast as its client reads and its tenant's limits allow. On its event loop
 * only.
 */
final class SnapshotStream {
  private static final int MESSAGE_BYTES = 256 << 10;

  /** A window of values, and the pages that they are copied to. */
  private static final int STEP_BYTES = 2 * SnapshotReads.WINDOW_BYTES;

  /** A client that reads nothing for this long loses its stream, which frees its memory. */
  static final int STALL_MS = 60_000;

  private static final byte[] ALL = {};

  private final EtcdCall call;
  private final Ranges ranges;
  private final SnapshotAdmission admission;
  private final Clock clock;

  /** The pages that are written and not sent yet, and at last the hash. */
  private final Queue<ByteString> unsent = new ArrayDeque<>();

  private long revision;
  private long remainingBytes;
  private Future<?> lastWrite = Future.succeededFuture();

  /** What a stream has sent. */
  record Sent(long revision, long keys, long bytes) {}

  SnapshotStream(EtcdCall call, Ranges ranges, SnapshotAdmission admission, Clock clock) {
    this.admission = admission;
    this.call = call;
    this.ranges = ranges;
    this.clock = clock;
  }

  /** Sends all but the hash. */
  Future<Sent> send() {
    // A lease that a key has and the list lacks has just ended.
    SnapshotPlan plan = new SnapshotPlan(1);
    plan.addRoot(call.principal().subject());
    SnapshotReads reads =
        new SnapshotReads(
            ranges.store(),
            call.tenantId(),
            this::proceed,
            bytes -> admission.reserve(call, bytes));
    watchForStall(lastWrite);
    return admission
        .reserve(call, STEP_BYTES)
        .compose(reserved -> reads.measure(plan))
        .compose(measured -> admission.reserveOrder(call, reads.orderBytes()))
        .compose(orderBytes -> write(plan, reads, orderBytes));
  }

  private Future<Sent> write(SnapshotPlan plan, SnapshotReads reads, long orderBytes) {
    EtcdSnapshotWriter writer =
        new EtcdSnapshotWriter(
            plan, reads.groupRevision(), clock.millis(), pages -> unsent.add(Messages.wrap(pages)));
    revision = reads.tenantRevision();
    remainingBytes = writer.databaseBytes();
    return flush()
        .compose(begun ->
            reads.inRevisionOrder(
                orderBytes,
                entries -> {
                  entries.forEach(writer::add);
                  return flush();
                }))
        .compose(keys ->
            Loops.whileTrue(() -> {
              boolean hasMore = writer.finishStep();
              return flush().map(hasMore);
            }))
        .map(sent -> new Sent(revision, plan.keys(), writer.databaseBytes()));
  }

  /** Sends the hash as a message of its own, as etcd does. */
  void end() {
    var _ = call.responses().end(message(unsent.remove()));
  }

  private Future<Void> flush() {
    return Loops.whileTrue(() -> {
      if (unsent.isEmpty() || remainingBytes == 0) {
        return Future.succeededFuture(false);
      }
      ByteString pages = unsent.remove();
      return Loops.whileTrue(new Chunks(pages)::sendNext).map(true);
    });
  }

  /** The messages of some pages. */
  private final class Chunks {
    private ByteString rest;

    Chunks(ByteString pages) {
      rest = pages;
    }

    Future<Boolean> sendNext() {
      ByteString blob = rest.substring(0, Math.min(MESSAGE_BYTES, rest.size()));
      rest = rest.substring(blob.size());
      remainingBytes -= blob.size();
      Future<Void> written = call.responses().send(message(blob));
      lastWrite = written;
      return ranges.paced(call, written).map(!rest.isEmpty());
    }
  }

  private SnapshotResponse message(ByteString blob) {
    return SnapshotResponse.newBuilder()
        .setHeader(call.header(revision))
        .setRemainingBytes(remainingBytes)
        .setBlob(blob)
        .setVersion(ClusterService.CLUSTER_VERSION)
        .build();
  }

  /** Completes if the next read may run. It also keeps the caller's token in use. */
  private Future<?> proceed() {
    return call.responses().isOver()
        ? EtcdError.STOPPED.failure()
        : call.refreshCaller()
            .map(refreshed -> {
              Authorizer.requireRead(call.principal(), ALL, ALL);
              return true;
            });
  }

  private void watchForStall(Future<?> earlier) {
    ranges
        .store()
        .after(STALL_MS)
        .onSuccess(due -> {
          if (!earlier.isComplete()) {
            call.responses()
                .fail(
                    EtcdException.own(
                        GrpcStatus.UNAVAILABLE, "the snapshot was not read for a minute"));
          } else if (!call.responses().isOver()) {
            watchForStall(lastWrite);
          }
        });
  }
}
