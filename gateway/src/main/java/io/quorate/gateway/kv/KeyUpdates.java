package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.proto.error.QuorateException.invalidField;

import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RawQuery;
import io.quorate.proto.access.Authorizer;
import io.quorate.proto.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Compare.Field;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /v1/kv/{key}}: atomic increments and appends, which spare clients a compare-and-set
 * loop. Each is a transaction of one step.
 */
public record KeyUpdates(DataPlane plane) {
  private static final Set<String> PARAMETERS = Set.of("op", "by");

  public void handle(Exchange exchange) {
    byte[] key = KvRoutes.key(exchange);
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    Authorizer.requireWrite(caller, key);
    RawQuery query = exchange.query(PARAMETERS);
    List<Compare> compares = compares(Preconditions.ofWrite(exchange.request().headers()), key);
    WriteOrigin origin = RequestKey.of(caller, exchange).only();
    Function<byte[], TxnStep> step = step(caller, query, key);
    plane.read(
        exchange,
        Limits.MAX_VALUE_BYTES,
        body -> {
          Txn txn =
              new Txn(compares, List.of(step.apply(body)), List.of(new TxnStep.Get(key, true)));
          plane
              .dispatcher()
              .transact(origin, txn, plane.deadline())
              .onComplete(outcome -> respond(exchange, outcome), exchange::fail);
        });
  }

  /** Validates the query before the body is read; returns a function from the body to the step. */
  private static Function<byte[], TxnStep> step(Principal caller, RawQuery query, byte[] key) {
    String op = query.text("op");
    if ("increment".equals(op)) {
      Authorizer.requireRead(caller, key); // the response is the value
      TxnStep step = new TxnStep.Increment(key, by(query.text("by")));
      return body -> {
        if (body.length > 0) {
          throw invalid(
              "an increment must not have a body; give the amount in the query parameter 'by'");
        }
        return step;
      };
    }
    if (!"append".equals(op)) {
      throw ErrorCode.OPERATION_UNKNOWN.error("'op' must be increment or append");
    }
    if (query.text("by") != null) {
      throw invalidField("by", "is only valid with op=increment");
    }
    return body -> new TxnStep.Append(key, body);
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

  private static List<Compare> compares(Condition condition, byte[] key) {
    if (condition instanceof Condition.Absent) {
      return List.of(Compare.existence(key, Relation.EQUAL, false));
    } else if (condition instanceof Condition.Exists) {
      return List.of(Compare.existence(key, Relation.EQUAL, true));
    } else if (condition instanceof Condition.Revisions wanted) {
      if (wanted.revisions().length > 1) {
        throw invalid("If-Match on an increment or append can have only one entity tag");
      }
      return List.of(
          new Compare.OfNumber(key, Field.MOD_REVISION, Relation.EQUAL, wanted.revisions()[0]));
    }
    return List.of();
  }

  private static void respond(Exchange exchange, Outcome outcome) {
    if (!(outcome instanceof Outcome.Committed committed)) {
      exchange.fail(
          outcome instanceof Outcome.StepRefused refused
              ? refused.errorOfOnlyStep()
              : Refusals.of(outcome));
      return;
    }
    StepResult result = committed.results().get(0);
    HttpServerResponse response = exchange.response();
    if (result instanceof StepResult.Counted counted) {
      head(response, committed.revision(), counted.createRevision(), counted.version());
      response.putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8");
      if (exchange.open()) {
        response.end(Long.toString(counted.value()));
      }
    } else if (result instanceof StepResult.Written written) {
      head(response, committed.revision(), written.createRevision(), written.version());
      exchange.end();
    } else if (result instanceof StepResult.Got got) {
      Entry entry = got.entry();
      Preconditions.refuse(
          exchange, new Outcome.ConditionFailed(entry == null ? 0 : entry.modRevision()));
    }
  }

  private static void head(
      HttpServerResponse response, long modRevision, long createRevision, long version) {
    response.setStatusCode(version == 1 ? 201 : 200);
    KvRoutes.version(response, modRevision, createRevision, version);
  }
}
