package io.quorate.gateway.kv;

import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.json.StrictJson;
import io.quorate.proto.audit.KeyEvents;
import io.quorate.proto.audit.RangeDeletionJournal;
import io.quorate.proto.auth.Authorizer;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Operation.Revise.Action;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.RevisionLimits;
import io.quorate.proto.routing.TenantRoute.FormerOwner;
import io.quorate.proto.routing.TenantRoute.GroupShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * {@code POST /v1/compact}: makes a tenant's earlier revisions unreadable, and can raise its
 * revision.
 */
public record CompactRoute(DataPlane plane, RangeDeletionJournal journal) {
  private static final int MAX_BODY_BYTES = 1 << 10;

  /** The members of the body. */
  private static final class Request {
    long revision;
    boolean raise;

    Request read(StrictJson json) throws IOException {
      json.object(
          name -> {
            switch (name) {
              case "revision" -> revision = json.number("a revision");
              case "raise" -> raise = json.flag(name);
              default -> throw StrictJson.unknown(name, "revision, raise");
            }
          });
      if (revision < 0 || (revision != 0 && raise)) {
        throw QuorateException.invalid("'revision' must not be negative, and excludes 'raise'");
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
          Authorizer.requireWrite(caller, new byte[0], new byte[0]);
          Request request = StrictJson.read(body, "a compaction", new Request()::read);
          List<GroupShards> groups =
              plane.dispatcher().routing().table().tenant(caller.tenantId()).groups();
          if (request.revision != 0 && groups.size() > 1) {
            throw QuorateException.invalid(
                "the tenant is in several groups, and each counts its own revisions; leave 'revision' out");
          }
          JsonObject revisions = new JsonObject();
          Future.all(
                  groups.stream()
                      .map(
                          group ->
                              compact(requestKey, group, request)
                                  .onSuccess(revision -> revisions.put(group.groupId(), revision)))
                      .toList())
              .compose(all -> compactFormerOwners(caller.tenantId(), groups, request.revision))
              .onSuccess(
                  all ->
                      journal.compacted(
                          KeyEvents.actor(caller, exchange.request().remoteAddress()),
                          revisions.getLong(groups.get(0).groupId())))
              .onComplete(
                  all -> exchange.json(new JsonObject().put("revisions", revisions)),
                  exchange::fail);
        });
  }

  /** Scans and watches also read the history that moves have left in other groups. */
  private Future<?> compactFormerOwners(int tenantId, List<GroupShards> compacted, long revision) {
    Set<String> done = new HashSet<>(compacted.stream().map(GroupShards::groupId).toList());
    List<Future<Outcome>> replies = new ArrayList<>();
    for (FormerOwner former :
        plane.dispatcher().routing().table().tenant(tenantId).formerOwners()) {
      if (done.add(former.shards().groupId())) {
        long upTo = revision > former.lastRevision() ? 0 : revision;
        replies.add(
            plane
                .dispatcher()
                .compactAtFormerOwner(tenantId, former.shards(), upTo, plane.deadline()));
      }
    }
    return Future.all(replies);
  }

  /** Returns a revision from which on the tenant's keys in the group can be read. */
  private Future<Long> compact(RequestKey requestKey, GroupShards group, Request request) {
    int shard = group.shards()[0];
    Future<Long> raised =
        request.raise
            ? revise(
                WriteOrigin.of(requestKey.tenantId()),
                shard,
                Action.RAISE,
                RevisionLimits.IMPORT_FLOOR)
            : Future.succeededFuture();
    return raised
        .compose(done -> revise(requestKey.part(shard), shard, Action.COMPACT, request.revision))
        .map(current -> request.revision == 0 ? current : request.revision);
  }

  private Future<Long> revise(WriteOrigin origin, int shard, Action action, long revision) {
    return plane
        .dispatcher()
        .write(
            origin,
            new Operation.Revise(origin.tenantId(), shard, 0, action, revision),
            plane.deadline())
        .map(outcome -> Refusals.expect(Outcome.Revised.class, outcome).revision());
  }
}
