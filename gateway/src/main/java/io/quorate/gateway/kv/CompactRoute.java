package io.quorate.gateway.kv;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.json.StrictJson;
import io.quorate.proto.access.Authorizer;
import io.quorate.proto.audit.KeyEvents;
import io.quorate.proto.audit.RangeDeletionJournal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.RevisionLimits;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.TreeMap;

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
        throw QuorateException.invalidField(
            "revision", "must not be negative, and excludes 'raise'");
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
          long raiseTo = request.raise ? RevisionLimits.IMPORT_FLOOR : 0;
          new TenantCompaction(
                  plane.dispatcher(), requestKey, request.revision, raiseTo, plane.deadline())
              .run()
              .onSuccess(
                  revisions ->
                      journal.compacted(
                          KeyEvents.actor(caller, exchange.request().remoteAddress()),
                          revisions.values().iterator().next()))
              .onComplete(
                  revisions ->
                      exchange.json(
                          new JsonObject()
                              .put(
                                  "revisions",
                                  new JsonObject(new TreeMap<String, Object>(revisions)))),
                  exchange::fail);
        });
  }
}
