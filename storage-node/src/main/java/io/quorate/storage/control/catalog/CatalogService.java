package io.quorate.storage.control.catalog;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.LookupUserRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Leaders;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;
import io.vertx.grpc.server.GrpcServer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * {@code quorate.internal.v1.Catalog}. Any node that knows the catalog serves watches; only the
 * leader of {@code meta} serves the other methods, since a changed password or permission must take
 * effect at once.
 */
public final class CatalogService implements Service {
  private static final int MAX_LISTED = 1_000;

  /** The audit log's actor for changes that the cluster initiates itself. */
  public static final Actor CLUSTER_ACTOR =
      Actor.newBuilder().setTenant(Principal.SYSTEM_TENANT).setSubject("quorate").build();

  private final CatalogFeed feed;
  private final Groups groups;
  private final CatalogWatchers watchers;
  private final CatalogChanges changes;
  private final List<Preparation> preparations = new CopyOnWriteArrayList<>();

  /** Completes a change with facts from outside the catalog, before it is decided. */
  public interface Preparation {
    /**
     * Returns the change to decide.
     *
     * @param submit decides a change as it is, such as a dry run
     */
    CompletionStage<CatalogChange> prepare(
        CatalogChange change, Function<CatalogChange, CompletionStage<CatalogChanged>> submit);
  }

  /** The service of one node. */
  private volatile BiConsumer<CatalogChange, CatalogChanged> committed = (change, response) -> {};

  public CatalogService(CatalogFeed feed, Groups groups, Supplier<Administration> administration) {
    this.feed = feed;
    this.groups = groups;
    this.watchers = new CatalogWatchers(feed);
    this.changes = new CatalogChanges(administration, feed::local);
  }

  @Override
  public void bind(GrpcServer server) {
    watchers.bind(server);
    ErrorCode onDeadline = ErrorCode.DEADLINE_EXCEEDED;
    InboundCall.serveAsync(server, Methods.CATALOG_LOOKUP_USER, onDeadline, this::lookupUser);
    InboundCall.serveAsync(server, Methods.CATALOG_LIST, onDeadline, this::list);
    InboundCall.serveAsync(server, Methods.CATALOG_CHANGE, ErrorCode.OUTCOME_UNKNOWN, this::change);
  }

  /** Ends all watches, so that watchers go to another node. */
  public void close() {
    watchers.close();
  }

  private CompletionStage<UserRecord> lookupUser(LookupUserRequest request) {
    Leaders leaders = leaders();
    Optional<Integer> tenantId =
        feed.tenants()
            .find(request.getTenant())
            // Users of a deleted tenant can't sign in; those of a suspended one can, and see why
            // their requests fail.
            .filter(tenant -> tenant.getRemoveAtMs() == 0)
            .map(TenantRecord::getTenantId);
    return atLeader(
        leaders,
        meta -> {
          if (tenantId.isEmpty() || request.getUsername().isEmpty()) {
            throw noUser();
          }
          byte[] key = CatalogKeys.bytes(CatalogKeys.user(tenantId.get(), request.getUsername()));
          return meta.readOwn(keys -> user(keys.get(key)));
        });
  }

  /** Submits a change that the cluster initiates itself, at the leader of {@code meta}. */
  public CompletionStage<CatalogChanged> change(Group meta, CatalogChange.Builder request) {
    return submit(meta, request.setActor(CLUSTER_ACTOR).build());
  }

  /** Sets the listener for the changes that succeed on this node. It must not block. */
  public void onCommit(BiConsumer<CatalogChange, CatalogChanged> listener) {
    committed = listener;
  }

  /** Adds a preparation of all further changes. */
  public void prepareBy(Preparation next) {
    preparations.add(next);
  }

  private CompletionStage<CatalogChanged> submit(Group meta, CatalogChange request) {
    CompletionStage<CatalogChange> prepared = CompletableFuture.completedStage(request);
    for (Preparation preparation : preparations) {
      prepared =
          prepared.thenCompose(
              change -> preparation.prepare(change, other -> changes.submit(meta, other)));
    }
    return prepared.thenCompose(change ->
        changes
            .submit(meta, change)
            .thenApply(response -> {
              committed.accept(change, response);
              return response;
            }));
  }

  /** As {@link #change}, for the recovery that {@code meta} holds all other changes back for. */
  public CompletionStage<CatalogChanged> changeDespiteHold(
      Group meta, CatalogChange.Builder request) {
    return changes.submitDespiteHold(meta, request.setActor(CLUSTER_ACTOR).build());
  }

  /** Decides a change if this node leads {@code meta}. */
  public CompletionStage<CatalogChanged> change(CatalogChange request) {
    return atLeader(leaders(), meta -> submit(meta, request));
  }

  private CompletionStage<ListCatalogResponse> list(ListCatalogRequest request) {
    return atLeader(
        leaders(),
        meta -> meta.readOwn(keys -> page(new StoredCatalog(keys, feed.local()), request)));
  }

  private static ListCatalogResponse page(StoredCatalog catalog, ListCatalogRequest request) {
    int limit = Math.max(1, Math.min(MAX_LISTED, request.getLimit()));
    List<CatalogRecord> records = catalog.list(request.getPrefix(), request.getAfter(), limit + 1);
    ListCatalogResponse.Builder page =
        ListCatalogResponse.newBuilder().setMore(records.size() > limit);
    if (request.getViewRevision()) {
      page.setViewRevision(catalog.directory().orElseThrow().view().getRevision());
    }
    for (CatalogRecord record : records.subList(0, Math.min(limit, records.size()))) {
      page.addRowsBuilder()
          .setName(record.key())
          .setRecord(ByteString.copyFrom(record.value()))
          .setModRevision(record.modRevision());
    }
    return page.build();
  }

  /** Runs work on {@code meta}; a failure names the leader if this node is not it. */
  private static <R> CompletionStage<R> atLeader(
      Leaders leaders, Function<Group, CompletionStage<R>> work) {
    return work.apply(leaders.require(CatalogKeys.GROUP, false))
        .exceptionally(error -> {
          throw leaders.failure(CatalogKeys.GROUP, GrpcFailure.unwrap(error));
        });
  }

  private Leaders leaders() {
    return new Leaders(feed.require(), groups);
  }

  private static UserRecord user(Optional<Entry> entry) {
    try {
      return UserRecord.parseFrom(entry.orElseThrow(CatalogService::noUser).value());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a user's record is damaged", e);
    }
  }

  private static QuorateException noUser() {
    return ErrorCode.NOT_FOUND.error("there is no such user");
  }
}
