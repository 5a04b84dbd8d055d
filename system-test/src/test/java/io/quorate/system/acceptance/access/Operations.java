package io.quorate.system.acceptance.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.gateway.openapi.Example;
import io.quorate.internal.v1.reflection.ServerReflectionRequest;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.rpc.Methods;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.ElectionListRequest;
import io.quorate.v1.ExpireRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.HistoryRequest;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.LeaseGrantRequest;
import io.quorate.v1.LeaseKeepAliveRequest;
import io.quorate.v1.LeaseKeepAliveResponse;
import io.quorate.v1.LeaseListRequest;
import io.quorate.v1.LeaseRevokeRequest;
import io.quorate.v1.LeaseTimeToLiveRequest;
import io.quorate.v1.LockGetRequest;
import io.quorate.v1.LockListRequest;
import io.quorate.v1.LockRequest;
import io.quorate.v1.ProclaimRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.ResignRequest;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnPut;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.UnlockRequest;
import io.quorate.v1.WatchRequest;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcMessage;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A valid request for every HTTP route of the OpenAPI document, and for every gRPC method of
 * gateways and storage nodes. They have names such as {@code http GET /v1/kv/{key}} and {@code node
 * quorate.v1.Kv/Get}.
 */
final class Operations {
  /** Of HTTP's examples. */
  static final String LEASE = "7312";

  private static final ByteString KEY = ByteString.copyFromUtf8("{rights}/key");
  private static final ByteString NAME = ByteString.copyFromUtf8("rights");

  private final Calls calls;
  private final Map<String, Attempt> all = new LinkedHashMap<>();

  /** The lease that gRPC's requests are about. */
  private long leaseId;

  /** Asks for it with an Authorization header. */
  interface Attempt {
    Verdict by(@Nullable String authorization);
  }

  /**
   * What became of it.
   *
   * @param told the status, and of gRPC the code
   * @param body nothing of a stream of events
   */
  record Verdict(Kind kind, String told, String body) {}

  /** What an answer says of the caller's right. */
  enum Kind {
    /** Whether the request passed authorization, even if it then failed. */
    ALLOWED,
    FORBIDDEN,
    UNAUTHENTICATED,
    ABSENT
  }

  Operations(Calls calls) {
    this.calls = calls;
    attempts().forEach((name, attempt) -> all.put(name, attempt.apply(this)));
  }

  static Set<String> names() {
    return attempts().keySet();
  }

  private static Map<String, Function<Operations, Attempt>> attempts() {
    Map<String, Function<Operations, Attempt>> all = new LinkedHashMap<>();
    for (Example example : Example.all()) {
      all.put(
          "http " + example.method() + " " + example.template(), on -> by -> on.http(example, by));
    }
    List<Field> fields = new ArrayList<>(List.of(PublicMethods.class.getFields()));
    fields.addAll(List.of(Methods.class.getFields()));
    for (Field field : fields) {
      if (Modifier.isStatic(field.getModifiers()) && field.getType() == Method.class) {
        Method<?, ?> method = method(field);
        all.put(
            "gateway " + method.fullName(), on -> by -> on.grpc(on.calls.gateway(), method, by));
        all.put("node " + method.fullName(), on -> by -> on.grpc(on.calls.node(), method, by));
      }
    }
    return all;
  }

  private static Method<?, ?> method(Field field) {
    try {
      return (Method<?, ?>) field.get(null);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  Map<String, Attempt> all() {
    return all;
  }

  /**
   * Puts the things in place that requests are about: leases, each with a key.
   *
   * @param owner of the tenant
   */
  void prepare(String owner) {
    calls.http(
        "POST",
        "/v1/leases",
        owner,
        "{\"ttl\":\"10m\",\"id\":\"" + LEASE + "\"}",
        "Content-Type",
        "application/json");
    calls.http("PUT", "/v1/kv/leased?lease=" + LEASE, owner, "x");
    leaseId =
        calls
            .grpc(
                calls.gateway(),
                PublicMethods.LEASE_GRANT,
                LeaseGrantRequest.newBuilder().setTtlMs(600_000).setScope(KEY).build(),
                owner)
            .only()
            .getId();
    var _ =
        calls
            .grpc(
                calls.gateway(),
                PublicMethods.KV_PUT,
                PutRequest.newBuilder().setKey(KEY).setLease(leaseId).build(),
                owner)
            .only();
  }

  private Verdict http(Example example, @Nullable String authorization) {
    String[] headers =
        example.headers().entrySet().stream()
            .flatMap(header -> Stream.of(header.getKey(), header.getValue()))
            .toArray(String[]::new);
    // A lock that the caller before has taken must not be waited for.
    String target = example.target().replaceFirst("wait=[0-9]+s", "wait=0s");
    Calls.Answer answer =
        calls.http(example.method(), target, authorization, example.body(), headers);
    Kind kind =
        switch (answer.status()) {
          // 429 comes of signing in with a wrong password again and again.
          case 401, 429 -> Kind.UNAUTHENTICATED;
          case 403 -> Kind.FORBIDDEN;
          case 500 -> throw new AssertionError(example + " failed: " + answer);
          default -> Kind.ALLOWED;
        };
    return new Verdict(kind, Integer.toString(answer.status()), answer.body());
  }

  @SuppressWarnings("unchecked")
  private <Q, R> Verdict grpc(String address, Method<Q, R> method, @Nullable String authorization) {
    Calls.Told<R> told = calls.grpc(address, method, (Q) request(method), authorization);
    String code = told.code();
    if (!told.messages().isEmpty()
        && told.messages().get(0) instanceof LeaseKeepAliveResponse kept
        && kept.hasError()) {
      code = kept.getError().getCode();
    }
    Kind kind =
        switch (code) {
          case "unauthenticated" -> Kind.UNAUTHENTICATED;
          case "permission_denied" -> Kind.FORBIDDEN;
          case "UNIMPLEMENTED" -> Kind.ABSENT;
          case "internal" -> throw new AssertionError(method.fullName() + " failed: " + told);
          default -> Kind.ALLOWED;
        };
    return new Verdict(kind, code, told.messages().toString());
  }

  private Object request(Method<?, ?> method) {
    Message known = requests().get(method);
    if (known != null) {
      return known;
    }
    if (method.fullName().startsWith("quorate.v1.")) {
      throw new AssertionError(method.fullName() + " has no request here: write one");
    }
    // What is for the cluster alone is refused before its request is looked at.
    return method.server().decoder().decode(GrpcMessage.message("identity", Buffer.buffer()));
  }

  private Map<Method<?, ?>, Message> requests() {
    PutRequest put = PutRequest.newBuilder().setKey(KEY).build();
    TxnOperation step = TxnOperation.newBuilder().setPut(TxnPut.newBuilder().setKey(KEY)).build();
    return Map.ofEntries(
        entry(PublicMethods.KV_GET, GetRequest.newBuilder().setKey(KEY)),
        entry(PublicMethods.KV_PUT, put.toBuilder()),
        entry(PublicMethods.KV_EXPIRE, ExpireRequest.newBuilder().setKey(KEY).setPersist(true)),
        entry(PublicMethods.KV_DELETE, DeleteRequest.newBuilder().setKey(KEY)),
        entry(
            PublicMethods.KV_BATCH,
            BatchRequest.newBuilder().addOperations(BatchOperation.newBuilder().setPut(put))),
        entry(PublicMethods.KV_TXN, TxnRequest.newBuilder().addSuccess(step)),
        entry(PublicMethods.KV_SCAN, ScanRequest.newBuilder()),
        entry(PublicMethods.KV_HISTORY, HistoryRequest.newBuilder().setKey(KEY)),
        entry(PublicMethods.LOCK_LIST, LockListRequest.newBuilder()),
        entry(PublicMethods.ELECTION_LIST, ElectionListRequest.newBuilder()),
        entry(Methods.REFLECTION, ServerReflectionRequest.newBuilder().setListServices("")),
        entry(Methods.REFLECTION_ALPHA, ServerReflectionRequest.newBuilder().setListServices("")),
        entry(PublicMethods.WATCH, WatchRequest.newBuilder()),
        entry(
            PublicMethods.LEASE_GRANT,
            LeaseGrantRequest.newBuilder().setTtlMs(60_000).setScope(KEY)),
        entry(PublicMethods.LEASE_KEEP_ALIVE, LeaseKeepAliveRequest.newBuilder().setId(leaseId)),
        entry(PublicMethods.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setId(leaseId)),
        entry(
            PublicMethods.LEASE_TIME_TO_LIVE,
            LeaseTimeToLiveRequest.newBuilder().setId(leaseId).setKeys(true)),
        entry(PublicMethods.LEASE_LIST, LeaseListRequest.newBuilder()),
        entry(PublicMethods.LOCK, LockRequest.newBuilder().setName(NAME).setTtlMs(60_000)),
        entry(PublicMethods.UNLOCK, UnlockRequest.newBuilder().setName(NAME).setLease(leaseId)),
        entry(PublicMethods.LOCK_GET, LockGetRequest.newBuilder().setName(NAME)),
        entry(PublicMethods.CAMPAIGN, CampaignRequest.newBuilder().setName(NAME).setTtlMs(60_000)),
        entry(PublicMethods.PROCLAIM, ProclaimRequest.newBuilder().setName(NAME).setLease(leaseId)),
        entry(PublicMethods.RESIGN, ResignRequest.newBuilder().setName(NAME).setLease(leaseId)),
        entry(PublicMethods.LEADER, LeaderRequest.newBuilder().setName(NAME)),
        entry(PublicMethods.OBSERVE, LeaderRequest.newBuilder().setName(NAME)));
  }

  private static Map.Entry<Method<?, ?>, Message> entry(
      Method<?, ?> method, Message.Builder request) {
    return Map.entry(method, request.build());
  }
}
