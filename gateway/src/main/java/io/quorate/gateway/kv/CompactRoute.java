package io.quorate.gateway.kv;

import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.json.StrictJson;
import io.quorate.gateway.problem.Problems;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.RecordPurgeRequest;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.audit.RangeDeletionJournal;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeptNames;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.LostVersions;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.RevisionLimits;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /v1/compact}: makes a tenant's earlier revisions unreadable, and can raise its
 * revision. It first deletes the kept versions of all keys, of a prefix or of one key. With a
 * prefix or a key, the other keys keep their history.
 */
public record CompactRoute(
    DataPlane plane, CatalogClient catalog, RangeDeletionJournal journal, int purgeTimeoutMs) {
  private static final int MAX_BODY_BYTES = 8 * Limits.MAX_KEY_BYTES;

  /** The members of the body. */
  private static final class Request {
    long revision;
    boolean hasRevision;
    boolean raise;
    boolean allKeys;
    byte @Nullable [] key;
    byte @Nullable [] prefix;

    /**
     * Imports and the clients of earlier releases send these members, and must not delete versions
     * unasked.
     */
    boolean keepsVersions() {
      return hasRevision || raise;
    }

    /** What the names of the purged versions begin with; empty for all keys. */
    byte[] names() {
      return key != null
          ? KeptNames.ofKey(key)
          : KeptNames.ofPrefix(Objects.requireNonNullElse(prefix, new byte[0]));
    }

    Request read(StrictJson json) throws IOException {
      json.object(name -> {
        switch (name) {
          case "revision" -> {
            revision = json.number("a revision");
            hasRevision = true;
          }
          case "raise" -> raise = json.flag(name);
          case "key" -> key = Keys.check(json.bytes());
          case "prefix" -> prefix = Keys.checkBound(json.bytes());
          case "all_keys" -> allKeys = json.flag(name);
          default -> throw StrictJson.unknown(name, "revision, raise, key, prefix, all_keys");
        }
      });
      if (prefix != null && prefix.length == 0) {
        throw QuorateException.invalidField(
            "prefix", "is empty; if you mean all keys, send 'all_keys' instead");
      }
      if (revision < 0 || (revision != 0 && raise)) {
        throw QuorateException.invalidField(
            "revision", "must not be negative, and excludes 'raise'");
      }
      if (Stream.of(key != null, prefix != null, allKeys, keepsVersions())
              .filter(isGiven -> isGiven)
              .count()
          != 1) {
        throw QuorateException.invalid(
            "name exactly one of 'key', 'prefix', 'all_keys', 'revision' and 'raise'");
      }
      return this;
    }
  }

  /**
   * Handles a request.
   *
   * @throws QuorateException if the request is rejected before its body is read
   */
  public void handle(Exchange exchange) {
    plane.post(
        exchange,
        Permission.DATA_WRITE,
        "a compaction",
        MAX_BODY_BYTES,
        (caller, requestKey, body) -> {
          Authorizer.requireCompaction(caller);
          Request request = StrictJson.read(body, "a compaction", new Request()::read);
          // The response tells how many versions these keys had.
          if (request.key != null) {
            Authorizer.requireRead(caller, request.key);
          } else if (request.prefix != null) {
            Authorizer.requireRead(caller, request.prefix, KeyPrefix.end(request.prefix));
          }
          requireOwnerToPurge(caller, request);
          Actor actor = KeyEvents.actor(caller, exchange.request().remoteAddress());
          recordPurge(requestKey, request, actor)
              .compose(recorded -> purge(exchange, requestKey, request, actor))
              .compose(purged ->
                  compact(requestKey, request, actor)
                      .map(response -> response.put("purged", purged)))
              .compose(response -> recordPurge(requestKey, request, actor).map(response))
              .onComplete(exchange::json, exchange::fail);
        });
  }

  /** Otherwise any writer could erase the versions that an owner keeps of its changes. */
  private void requireOwnerToPurge(Principal caller, Request request) {
    if (!request.keepsVersions()
        && !caller.has(Permission.USERS_MANAGE)
        && plane.dispatcher().routing().table().keepsVersions(caller.tenantId())) {
      throw ErrorCode.PERMISSION_DENIED.error(
          "only an owner can delete the versions that this tenant's rules keep; to compact only the history window, give a revision");
    }
  }

  /**
   * Tells reverts that versions are missing: before a purge, which may end halfway, and after it,
   * for the versions that were kept meanwhile.
   */
  private Future<?> recordPurge(RequestKey requestKey, Request request, Actor actor) {
    RoutingTable table = plane.dispatcher().routing().table();
    if (request.keepsVersions()
        || !table.hasLastingUndo()
        || !table.keepsVersions(requestKey.tenantId())) {
      return Future.succeededFuture();
    }
    RecordPurgeRequest.Builder purge =
        RecordPurgeRequest.newBuilder()
            .setTenantId(requestKey.tenantId())
            .setDigest(LostVersions.digest(request.names()));
    return catalog.change(actor, CatalogChange.newBuilder().setRecordPurge(purge));
  }

  /** Deletes kept versions, and returns their number. */
  private Future<Long> purge(
      Exchange exchange, RequestKey requestKey, Request request, Actor actor) {
    RoutingTable table = plane.dispatcher().routing().table();
    if (request.keepsVersions() || !table.hasAuthors()) {
      return Future.succeededFuture(0L);
    }
    TenantRoute tenant = table.tenant(requestKey.tenantId());
    byte[] key = request.key;
    byte[] prefix = Objects.requireNonNullElse(request.prefix, new byte[0]);
    // The steps have negative numbers, because the compaction has the others.
    RangeDeletion deletion =
        new RangeDeletion(
            plane,
            exchange,
            step -> requestKey.part(~step).ofKeptVersions(),
            KeyRange.ofPrefix(request.names()),
            (step, shard) -> {});
    int first = key == null ? 0 : tenant.shardOf(key);
    return deletion
        .run(first, key == null ? tenant.shards() : first + 1, purgeTimeoutMs)
        .onComplete(ended -> {
          if (deletion.deleted() > 0 || key != null || prefix.length > 0) {
            journal.purged(
                actor,
                key == null ? KeyEvents.prefix(prefix) : KeyEvents.key(key),
                ended.succeeded() ? "ok" : Problems.codeOf(ended.cause()).code(),
                deletion.deleted());
          }
        })
        .map(done -> deletion.deleted());
  }

  private Future<JsonObject> compact(RequestKey requestKey, Request request, Actor actor) {
    byte[] names = request.names();
    if (names.length > 0 && plane.dispatcher().routing().table().hasKeyPurges()) {
      return new KeyPurge(plane.dispatcher(), requestKey, names, plane.deadline())
          .run()
          .map(revisions -> response(revisions, false));
    }
    long raiseTo = request.raise ? RevisionLimits.IMPORT_FLOOR : 0;
    return new TenantCompaction(
            plane.dispatcher(),
            requestKey,
            Operation.Revise.Action.COMPACT,
            request.revision,
            raiseTo,
            plane.deadline())
        .run()
        .onSuccess(revisions -> journal.compacted(actor, revisions.values().iterator().next()))
        .map(revisions -> response(revisions, true));
  }

  private static JsonObject response(Map<String, Long> revisions, boolean isCompacted) {
    return new JsonObject()
        .put("revisions", new JsonObject(new TreeMap<String, Object>(revisions)))
        .put("compacted", isCompacted);
  }
}
