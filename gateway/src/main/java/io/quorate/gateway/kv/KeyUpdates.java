package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.proto.error.QuorateException.invalidField;

import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RawQuery;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.kv.KeyOperation;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.TxnStep;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /v1/kv/{key}}: atomic increments, appends and changes of a TTL, which spare clients a
 * compare-and-set loop. Each is a transaction of one step.
 */
public record KeyUpdates(DataPlane plane) {
  private static final Set<String> PARAMETERS = Set.of("op", "by", "ttl");
  private static final String KEEPS_VALUE =
      "expire and persist must not have a body; to change the value too, use PUT";

  public void handle(Exchange exchange) {
    byte[] key = KvRoutes.key(exchange);
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    Authorizer.requireWrite(caller, key);
    RawQuery query = exchange.query(PARAMETERS);
    Condition condition = Preconditions.ofWrite(exchange.request().headers());
    WriteOrigin origin = RequestKey.of(caller, exchange).only();
    Function<byte[], TxnStep.OnKey> step = step(caller, query, key);
    plane.read(
        exchange,
        Limits.MAX_VALUE_BYTES,
        body ->
            plane
                .dispatcher()
                .write(
                    origin, new KeyOperation.Update(step.apply(body), condition), plane.deadline())
                .onComplete(
                    outcome -> respond(exchange, KeyOperation.Update.resultOf(outcome)),
                    exchange::fail));
  }

  /** Validates the query before the body is read; returns a function from the body to the step. */
  private static Function<byte[], TxnStep.OnKey> step(
      Principal caller, RawQuery query, byte[] key) {
    String op = Objects.requireNonNullElse(query.text("op"), "");
    String ttl = query.text("ttl");
    Function<byte[], TxnStep.OnKey> step =
        switch (op) {
          case "increment" -> {
            Authorizer.requireRead(caller, key); // the response is the value
            yield withoutBody(
                new TxnStep.Increment(key, by(query.text("by"))),
                "an increment must not have a body; give the amount in the query parameter 'by'");
          }
          case "append" -> body -> new TxnStep.Append(key, body);
          case "expire" -> {
            if (ttl == null) {
              throw Lifetimes.missingTtl();
            }
            yield withoutBody(new TxnStep.Expire(key, Lifetimes.ttlMs(ttl)), KEEPS_VALUE);
          }
          case "persist" -> withoutBody(TxnStep.Expire.never(key), KEEPS_VALUE);
          default ->
              throw ErrorCode.OPERATION_UNKNOWN.error(
                  "'op' must be increment, append, expire or persist");
        };
    if (query.text("by") != null && !op.equals("increment")) {
      throw invalidField("by", "is only valid with op=increment");
    }
    if (ttl != null && !op.equals("expire")) {
      throw invalidField("ttl", "is only valid with op=expire");
    }
    return step;
  }

  private static Function<byte[], TxnStep.OnKey> withoutBody(TxnStep.OnKey step, String error) {
    return body -> {
      if (body.length > 0) {
        throw invalid(error);
      }
      return step;
    };
  }

  private static long by(@Nullable String text) {
    if (text == null) {
      return 1;
    }
    try {
      if (text.chars().allMatch(c -> (c >= '0' && c <= '9') || c == '-')) {
        return Long.parseLong(text);
      }
    } catch (NumberFormatException e) {
      throw ErrorCode.INVALID_ARGUMENT
          .error("'by' must be a whole number of 64 bits", e)
          .withField("by");
    }
    throw invalidField("by", "must be a whole number of 64 bits");
  }

  private static void respond(Exchange exchange, Object result) {
    switch (result) {
      case KeyOperation.Update.Incremented counter -> {
        head(exchange.response(), counter.written());
        exchange.response().putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8");
        if (exchange.open()) {
          exchange.response().end(Long.toString(counter.value()));
        }
      }
      case Outcome.Written written -> {
        head(exchange.response(), written);
        exchange.end();
      }
      case Outcome.ConditionFailed failed -> Preconditions.refuse(exchange, failed);
      default ->
          exchange.fail(
              result instanceof QuorateException error ? error : Refusals.of((Outcome) result));
    }
  }

  private static void head(HttpServerResponse response, Outcome.Written written) {
    response.setStatusCode(written.created() ? 201 : 200);
    KvRoutes.version(response, written.modRevision(), written.createRevision(), written.version());
  }
}
