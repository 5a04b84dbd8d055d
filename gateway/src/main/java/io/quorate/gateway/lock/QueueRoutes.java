package io.quorate.gateway.lock;

import static io.quorate.proto.error.QuorateException.invalidField;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RawQuery;
import io.quorate.gateway.json.JsonWriter;
import io.quorate.gateway.kv.Lifetimes;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.bytes.PercentDecoder;
import io.quorate.proto.op.Limits;
import io.quorate.proto.queue.Candidate;
import io.quorate.proto.queue.QueueName;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;

/**
 * {@code /v1/locks} and {@code /v1/elections}: the routes of one kind of queue. A POST that waits
 * for its turn is a long poll.
 *
 * @param root the path prefix before the name
 */
public record QueueRoutes(DataPlane plane, Queues queues, QueueName.Kind kind, String root) {
  private static final Set<String> CLAIM_PARAMETERS = Set.of("ttl", "lease", "wait", "keep");
  private static final byte[] NO_VALUE = {};

  public void acquire(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    claim(exchange, caller, options(exchange, caller));
  }

  public void campaign(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    // An invalid request is rejected before its body is read.
    AcquireOptions options = options(exchange, caller);
    plane.read(
        exchange, Limits.MAX_VALUE_BYTES, body -> claim(exchange, caller, options.withValue(body)));
  }

  public void proclaim(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    long leaseId = leaseId(exchange);
    RequestKey requestKey = RequestKey.of(caller, exchange);
    QueueName name = name(exchange);
    Authorizer.requireTurn(caller, name);
    plane.read(
        exchange,
        Limits.MAX_VALUE_BYTES,
        body ->
            queues
                .proclaim(requestKey, name, leaseId, body)
                .map(led -> json(name, led.place()).put("mod_revision", led.modRevision()))
                .onComplete(exchange::json, exchange::fail));
  }

  /** Releases a lock or resigns from an election, or stops waiting for either. */
  public void leave(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    long leaseId = leaseId(exchange);
    QueueName name = name(exchange);
    Authorizer.requireTurn(caller, name);
    queues
        .leave(RequestKey.of(caller, exchange), name, leaseId)
        .onComplete(left -> exchange.noContent(), exchange::fail);
  }

  public void showLock(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_READ);
    boolean withQueue = exchange.query(Set.of("queue")).flag("queue");
    QueueName name = name(exchange);
    queues
        .places(caller, name)
        .onComplete(places -> exchange.json(lock(name, places, withQueue)), exchange::fail);
  }

  public void showElection(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_READ);
    exchange.query(Set.of());
    QueueName name = name(exchange);
    queues
        .leader(caller, name)
        .onComplete(led -> exchange.json(election(name, led)), exchange::fail);
  }

  /** Lists the held locks, or the elections with a leader, that the caller may read. */
  public void list(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_READ);
    RawQuery query = exchange.query(Set.of("limit", "page_token"));
    int limit = (int) query.number("limit", 1, QueueListing.MAX_LIMIT, QueueListing.DEFAULT_LIMIT);
    new QueueListing(plane, caller, kind, limit, plane.deadline())
        .read(query.text("page_token"))
        .map(this::json)
        .onComplete(exchange::json, exchange::fail);
  }

  private JsonObject json(QueueListing.Page page) {
    JsonObject list =
        new JsonObject()
            .put("items", new JsonArray(page.items().stream().map(this::json).toList()));
    return page.next() == null ? list : list.put("next_page_token", page.nextToken());
  }

  private JsonObject json(QueueListing.Item item) {
    return kind == QueueName.Kind.LOCK
        ? lock(item.name(), List.of(item.first()), false).put("waiting", item.waiting())
        : election(item.name(), new Queues.Led(item.first(), item.waiting() + 1));
  }

  /** Decodes the name at the end of the raw path, in the same way as a key. */
  private QueueName name(Exchange exchange) {
    String path = exchange.request().path();
    return new QueueName(kind, PercentDecoder.decode(path, root.length(), path.length()));
  }

  private static long leaseId(Exchange exchange) {
    String lease = exchange.query(Set.of("lease")).text("lease");
    if (lease == null) {
      throw invalidField("lease", "is missing");
    }
    return Lifetimes.leaseId(lease);
  }

  /** Parses and authorizes the options of a POST, except for the value. */
  private AcquireOptions options(Exchange exchange, Principal caller) {
    RawQuery query = exchange.query(CLAIM_PARAMETERS);
    String ttl = query.text("ttl");
    String lease = query.text("lease");
    String wait = query.text("wait");
    QueueName name = name(exchange);
    Authorizer.requireTurn(caller, name);
    return new AcquireOptions(
        RequestKey.of(caller, exchange),
        name,
        AcquireOptions.addressOf(exchange),
        NO_VALUE,
        lease == null ? 0 : Lifetimes.leaseId(lease),
        ttl == null ? 0 : Lifetimes.ttlMs(ttl),
        wait == null ? 0 : Lifetimes.waitMs(wait, queues.maxWaitMs()),
        query.flag("keep"));
  }

  /** Waits until the caller is first in the queue, then responds. */
  private void claim(Exchange exchange, Principal caller, AcquireOptions options) {
    queues
        .claim(caller, options, () -> plane.requireStill(caller, exchange, Permission.DATA_WRITE))
        .onComplete(claim -> answer(exchange, options, claim), exchange::fail);
  }

  private static void answer(Exchange exchange, AcquireOptions options, LockAcquisition claim) {
    if (!exchange.open()) {
      claim.gone(); // the client disconnected while its lease was being checked
      return;
    }
    exchange.response().closeHandler(closed -> gone(exchange, claim));
    exchange.response().exceptionHandler(broken -> gone(exchange, claim));
    claim
        .future()
        .onComplete(
            place -> {
              if (exchange.open()) {
                exchange.json(json(options.name(), place));
              } else {
                claim.gone();
              }
            },
            exchange::fail);
  }

  /** Ignores a close after the response has ended, which every HTTP/2 stream reports. */
  private static void gone(Exchange exchange, LockAcquisition claim) {
    if (!exchange.response().ended()) {
      claim.gone();
    }
  }

  private static JsonObject lock(QueueName name, List<Candidate> places, boolean withQueue) {
    JsonObject lock =
        new JsonObject()
            .put("name", JsonWriter.value(name.name()))
            .put("waiting", Math.max(0, places.size() - 1));
    if (!places.isEmpty()) {
      lock.put("holder", ShownPlace.first(name.kind(), places.get(0)).json());
    }
    if (withQueue) {
      lock.put(
          "queue",
          new JsonArray(
              Queues.waiters(places).map(ShownPlace::waiter).map(ShownPlace::json).toList()));
    }
    return lock;
  }

  private static JsonObject election(QueueName name, Queues.Led led) {
    JsonObject election =
        new JsonObject()
            .put("name", JsonWriter.value(name.name()))
            .put("candidates", led.candidates());
    Candidate leader = led.leader();
    if (leader != null) {
      election.put(
          "leader",
          ShownPlace.first(name.kind(), leader)
              .json()
              .put("value", JsonWriter.value(leader.entry().value()))
              .put("mod_revision", leader.entry().modRevision()));
    }
    return election;
  }

  private static JsonObject json(QueueName name, Candidate place) {
    return ShownPlace.own(place).json().put("name", JsonWriter.value(name.name()));
  }
}
