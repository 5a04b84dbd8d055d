package io.quorate.gateway.etcd;

import com.google.protobuf.ByteString;
import io.quorate.etcd.v3.ResponseHeader;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.etcd.v3.WatchResponse;
import io.quorate.gateway.etcd.rpc.CallTransport;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.etcd.rpc.Responses;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.gateway.problem.ProblemException;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.quota.DelayingAdmission;
import io.quorate.gateway.watch.OpenWatch;
import io.quorate.gateway.watch.WatchHub;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.KeyRanges;
import io.quorate.model.watch.WatchStart;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * One call of {@code Watch/Watch}, with any number of watches. Its requests are handled in order.
 * An error of one watch cancels that watch. Any other error ends the stream as UNAVAILABLE, after
 * which clients resume their watches. On its event loop only.
 */
final class WatchStream implements Function<WatchRequest, Future<?>> {
  /** The id in responses that concern no single watch. */
  static final long NO_WATCH = -1;

  /** How many requests for watches can wait for one read of the tenant's state. */
  private static final int MAX_PENDING_CREATES = 128;

  /** The heap that such a request takes, apart from its keys. */
  private static final int PENDING_BYTES = 512;

  /** What the streams of an event loop share. */
  record Shared(TenantStore store, WatchHub hub, DelayingAdmission admission, int progressMs) {
    void bind(List<Endpoint<?>> all) {
      new Endpoint.Service("etcdserverpb.Watch", RouteClass.WATCH, all)
          .add(
              "Watch watch",
              WatchRequest.getDefaultInstance(),
              Endpoint.Shape.EXCHANGE,
              call -> new WatchStream(this, call));
    }
  }

  private final Shared shared;
  private final TenantStore store;
  private final EtcdCall call;
  private final PastChanges past;
  private final Map<Long, EtcdWatch> watches = new LinkedHashMap<>(2);
  private final WatchProgress progress;
  private long nextId;

  /** Completes when all requests so far are handled. */
  private Future<?> handled = Future.succeededFuture();

  private int pendingCreates;

  private WatchStream(Shared shared, EtcdCall call) {
    this.shared = shared;
    this.store = shared.store();
    this.call = call;
    this.past = new PastChanges(store, shared.hub().budget());
    this.progress =
        new WatchProgress(new CallProgress(call, store, shared.hub()), watches.values());
    call.responses().beforeStop(progress::finish);
    call.responses().whenOver(() -> List.copyOf(watches.keySet()).forEach(this::remove));
    progress.start(shared.progressMs(), call.transport().needsLeader());
  }

  /**
   * Serves a stream without a valid token as etcd does, by cancelling each watch at its creation.
   * Some clients sign in again only after that response.
   */
  static void rejectAll(CallTransport transport, Throwable failure) {
    WatchResponse rejection =
        WatchResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRaftTerm(EtcdCall.RAFT_TERM))
            .setWatchId(NO_WATCH)
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(reason(failure))
            .build();
    Responses responses = transport.responses();
    transport.receiveSmall(
        WatchRequest.getDefaultInstance(),
        request ->
            request.hasCreateRequest() ? responses.send(rejection) : Future.succeededFuture(),
        responses::end);
  }

  @Override
  public Future<?> apply(WatchRequest request) {
    if (!request.hasCreateRequest()) {
      return handled.compose(_ -> control(request));
    }
    Future<ReadResult.TenantState> read = store.watchState(call.tenantId());
    handled =
        handled.compose(_ -> read).compose(state -> create(request.getCreateRequest(), state));
    BufferBudget.Share room = shared.hub().budget().of(call.tenantId());
    long bytes = (long) PENDING_BYTES + request.getSerializedSize();
    if (pendingCreates == MAX_PENDING_CREATES || !room.reserve(bytes)) {
      return handled;
    }
    pendingCreates++;
    handled
        .onFailure(call.responses()::stop)
        .onComplete(_ -> {
          pendingCreates--;
          room.release(bytes);
        });
    return Future.succeededFuture();
  }

  private Future<?> control(WatchRequest request) {
    if (request.hasProgressRequest()) {
      progress.request();
    } else if (request.hasCancelRequest() && remove(request.getCancelRequest().getWatchId())) {
      long id = request.getCancelRequest().getWatchId();
      return store
          .watchState(call.tenantId())
          .compose(now -> send(call.watchResponse(now.revision(), id).setCanceled(true)));
    }
    return Future.succeededFuture();
  }

  private Future<Void> send(WatchResponse.Builder response) {
    return call.responses().send(response.build());
  }

  private boolean remove(long id) {
    EtcdWatch watch = watches.remove(id);
    if (watch != null) {
      watch.close();
    }
    return watch != null;
  }

  private Future<Void> create(WatchCreateRequest request, ReadResult.TenantState state) {
    WatchedKeys keys;
    Runnable quota;
    try {
      keys = checked(request);
      quota = shared.admission().requireWatch(call.tenantId());
    } catch (EtcdException | QuorateException e) {
      if (EtcdError.NO_LEADER.matches(e)) {
        // Clients retry a stream that fails, but not a watch that is cancelled.
        return Future.failedFuture(e);
      }
      return send(
          call.watchResponse(state.revision(), NO_WATCH)
              .setCreated(true)
              .setCanceled(true)
              .setCancelReason(reason(e)));
    }
    return start(request, keys, quota, state);
  }

  private WatchedKeys checked(WatchCreateRequest request) {
    if (request.getStartRevision() < 0) {
      throw new EtcdException(GrpcStatus.UNKNOWN, EtcdError.COMPACTED.exception().text());
    }
    ByteString key =
        request.getKey().isEmpty() ? ByteString.copyFrom(new byte[1]) : request.getKey();
    KeyRange range = Messages.range(key, request.getRangeEnd());
    Authorizer.requireRead(call.principal(), range.start(), range.end());
    if (range.isEmpty()) {
      throw new EtcdException(GrpcStatus.UNKNOWN, "mvcc: watcher range is empty");
    } else if (request.getWatchId() != 0 && watches.containsKey(request.getWatchId())) {
      throw new EtcdException(
          GrpcStatus.UNKNOWN, "mvcc: duplicate watch ID provided on the WatchStream");
    }
    List<WatchCreateRequest.Filter> filters = request.getFiltersList();
    ChangeFilter filter =
        new ChangeFilter(
            !filters.contains(WatchCreateRequest.Filter.NOPUT),
            !filters.contains(WatchCreateRequest.Filter.NODELETE),
            request.getPrevKv());
    return new WatchedKeys(call.tenantId(), range.start(), range.end(), filter);
  }

  /** Go's client compares the reasons for lost rights with the text of a gRPC error. */
  private static String reason(Throwable failure) {
    EtcdException error = EtcdError.of(failure);
    return switch (error.status()) {
      case PERMISSION_DENIED -> "rpc error: code = PermissionDenied desc = " + error.text();
      case UNAUTHENTICATED -> "rpc error: code = Unauthenticated desc = " + error.text();
      case RESOURCE_EXHAUSTED -> error.text() + ": " + Problems.errorOf(failure).detail();
      default ->
          EtcdError.USER_EMPTY.matches(error)
              ? "rpc error: code = InvalidArgument desc = " + error.text()
              : error.text();
    };
  }

  private Future<Void> start(
      WatchCreateRequest request, WatchedKeys keys, Runnable quota, ReadResult.TenantState state) {
    long id = request.getWatchId() == 0 ? unusedId() : request.getWatchId();
    // The request's bytes are no longer charged, so the watch keeps only its options.
    WatchCreateRequest options =
        request.toBuilder().clearKey().clearRangeEnd().clearFilters().build();
    EtcdWatch watch = new EtcdWatch(call, past, id, options, quota, why -> ended(id, why));
    if (request.getStartRevision() == 0) {
      watch.reported(state.revision());
    }
    watch.compactedAt(state.compactRevision());
    watches.put(id, watch);
    Future<Void> created = send(call.watchResponse(state.revision(), id).setCreated(true));
    long from = store.watchStart(call.tenantId(), request.getStartRevision());
    if (call.responses().isOver()) {
      remove(id);
    } else if (from != 0 && from < state.compactRevision()) {
      compacted(id, state.compactRevision());
    } else {
      open(watch, keys, from, state).onSuccess(watch::opened).onFailure(watch::fail);
    }
    return created;
  }

  private long unusedId() {
    while (watches.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  /** Opens the native watch. One that starts in the future begins now, and drops earlier events. */
  private Future<OpenWatch> open(
      EtcdWatch watch, WatchedKeys keys, long from, ReadResult.TenantState state) {
    if (from == 0 || from > state.revision()) {
      return openAt(watch, keys, state.revision() + 1);
    } else if (from != state.oldest()) {
      return openAt(watch, keys, from);
    }
    // A former owner may still have that change with its previous values.
    return openAt(watch, keys, from)
        .recover(
            Problems.handling(
                ErrorCode.REVISION_COMPACTED, gone -> openAtOldest(watch, keys, state)));
  }

  private Future<OpenWatch> openAtOldest(
      EtcdWatch watch, WatchedKeys keys, ReadResult.TenantState state) {
    long from = state.oldest();
    KeyRanges watched = KeyRanges.of(List.of(new KeyRange(keys.start(), keys.end())));
    return past.of(
            call.tenantId(), from, state.oldestKeys().stream().filter(watched::contains).toList())
        .onSuccess(changes -> watch.send(changes.stream().filter(keys.filter()::wants).toList()))
        .compose(sent -> openAt(watch, keys, from + 1));
  }

  private Future<OpenWatch> openAt(EtcdWatch watch, WatchedKeys keys, long from) {
    Runnable access = () -> Authorizer.requireRead(call.principal(), keys.start(), keys.end());
    return shared.hub().open(keys, new WatchStart.FromRevision(from), access, watch);
  }

  private void ended(long id, Throwable why) {
    switch (Problems.codeOf(why)) {
      case REVISION_COMPACTED -> {
        long readableAfter =
            ProblemException.membersOf(why).getLong("compact_revision", Long.MAX_VALUE - 1);
        EtcdWatch watch = watches.get(id);
        store
            .watchState(call.tenantId())
            .onComplete(
                now -> {
                  if (watches.get(id) == watch) {
                    compacted(id, Math.min(readableAfter + 1, now.revision()));
                  }
                },
                call.responses()::stop);
      }
      case PERMISSION_DENIED, TOO_MANY_REQUESTS -> {
        remove(id);
        var _ = send(call.watchResponse(0, id).setCanceled(true).setCancelReason(reason(why)));
      }
      default -> {
        // Clients resume after this. A missing leader is reported with the progress.
        var _ =
            call.responses()
                .stop(
                    EtcdError.resumable(
                        new EtcdException(GrpcStatus.UNAVAILABLE, EtcdError.of(why).text()),
                        false));
      }
    }
  }

  private void compacted(long id, long compactRevision) {
    remove(id);
    var _ = send(call.watchResponse(0, id).setCanceled(true).setCompactRevision(compactRevision));
  }
}
