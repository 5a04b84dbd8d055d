package io.quorate.gateway.etcd;

import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.model.access.Authorizer;
import io.quorate.model.audit.KeyEvents;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import java.time.Clock;
import java.util.List;

/** {@code Maintenance/Snapshot}: authorizes and audits the streams. One per event loop. */
final class SnapshotService {
  private static final byte[] ALL = {};

  private final SnapshotAdmission admission;
  private final Ranges ranges;
  private final AuditTrail trail;
  private final Clock clock;

  SnapshotService(Ranges ranges, AuditTrail trail, Clock clock) {
    this.admission = new SnapshotAdmission(ranges.store(), ranges.plane().answers());
    this.ranges = ranges;
    this.trail = trail;
    this.clock = clock;
  }

  void bind(List<Endpoint<?>> all) {
    new Endpoint.Service("etcdserverpb.Maintenance", RouteClass.SCAN, all)
        .add(
            "Snapshot maintenance/snapshot",
            EmptyRequest.getDefaultInstance(),
            Endpoint.Shape.RESPONSES,
            call -> request -> serve(call));
  }

  private Future<?> serve(EtcdCall call) {
    Authorizer.requireRead(call.principal(), ALL, ALL);
    Actor actor = KeyEvents.actor(call.principal(), call.transport().request().remoteAddress());
    AuditEvent event = KeyEvents.of(actor, "kv.snapshot", KeyEvents.prefix(ALL)).build();
    AuditEvent.Builder outcome = AuditEvent.newBuilder();
    SnapshotStream stream = new SnapshotStream(call, ranges, admission, clock);
    return admission
        .takeTurn(call)
        .compose(turn -> trail.recorded(event, outcome, () -> send(call, stream, outcome)))
        .onSuccess(sent -> stream.end());
  }

  private static Future<?> send(EtcdCall call, SnapshotStream stream, AuditEvent.Builder outcome) {
    return stream
        .send()
        .onSuccess(sent ->
            outcome
                .addDetails(KeyEvents.detail("revision", sent.revision()))
                .addDetails(KeyEvents.detail("keys", sent.keys()))
                .addDetails(KeyEvents.detail("bytes", sent.bytes())))
        .recover(failure -> {
          call.responses().fail(failure);
          // The audit log has Quorate's error codes.
          return Future.failedFuture(
              failure instanceof EtcdException error
                  ? ErrorCode.UNAVAILABLE.error(error.text())
                  : failure);
        });
  }
}
