package io.quorate.system.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.grpc.PublicMethods;
import io.quorate.storage.node.TestCluster;
import io.quorate.system.acceptance.access.Operations.Kind;
import io.quorate.system.acceptance.access.Operations.Verdict;
import io.quorate.system.acceptance.access.PermissionTable.Line;
import io.quorate.system.acceptance.access.PermissionTable.Rule;
import io.quorate.system.acceptance.access.TwoTenants.Tenant;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every route and every gRPC method, at gateway and storage node, with the token of each kind of
 * caller and with bad ones: what happens is what {@code authorization.txt} says.
 */
@SlowTest
@Tag(Suite.BASE)
final class AuthorizationMatrixTest {
  /** What the other tenant must not see; in values of the keys that the examples are about. */
  private static final String MARK = "only-for-tenant-default";

  private static final int TOKENS_PER_ROUTE = 12;
  private static final Map<String, String> TOKENS = new HashMap<>();

  @AutoClose private static TwoTenants cluster;
  private static Operations operations;
  private static final PermissionTable TABLE = PermissionTable.read();

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    cluster = new TwoTenants(directory);
    operations = new Operations(cluster.calls());
    for (Tenant tenant : List.of(TwoTenants.DEFAULT, TwoTenants.OTHER)) {
      role(tenant, "granted", "");
      role(tenant, "elsewhere", "elsewhere/");
    }
  }

  private static void role(Tenant tenant, String name, String prefix) {
    String grants = grants(prefix).replace("{\"grants", "{\"name\":\"" + name + "\",\"grants");
    assertThat(json("POST", "/admin/v1/roles", tenant, grants)).isEqualTo(201);
  }

  private static String grants(String prefix) {
    return "{\"grants\":[{\"verbs\":[\"read\",\"write\"],\"prefix\":\"" + prefix + "\"}]}";
  }

  private static int json(String method, String path, Tenant tenant, String body) {
    String owner = cluster.tokens().good(tenant, "owner");
    return cluster
        .calls()
        .http(method, path, owner, body, "Content-Type", "application/json")
        .status();
  }

  /** Signing is slow, so tokens are reused, except by requests that may end their session. */
  private static String caller(String column, Line line) {
    return line.name().matches(".*(/auth/|/session).*") ? newToken(column) : caller(column);
  }

  private static String caller(String column) {
    return TOKENS.computeIfAbsent(column, AuthorizationMatrixTest::newToken);
  }

  private static String newToken(String column) {
    return switch (column) {
      case "admin", "operator", "viewer", "backup" ->
          cluster.tokens().good(TwoTenants.SYSTEM, column);
      case "tenant-backup" -> cluster.tokens().good(TwoTenants.DEFAULT, "backup");
      case "nobody" -> cluster.tokens().good(TwoTenants.DEFAULT);
      default -> cluster.tokens().good(TwoTenants.DEFAULT, column);
    };
  }

  @TestFactory
  Stream<DynamicTest> eachCallerMayWhatTheTableSays() {
    return TABLE.lines().stream()
        .map(line -> DynamicTest.dynamicTest(line.name(), () -> mayWhatItSays(line)));
  }

  private static void mayWhatItSays(Line line) {
    Map<String, Kind> expected = new LinkedHashMap<>();
    Map<String, Kind> seen = new LinkedHashMap<>();
    operations.prepare(caller("owner"));
    Verdict withoutToken = operations.all().get(line.name()).by(null);
    Comparator<String> refusedFirst = Comparator.comparing(line.cells()::get);
    List<String> columns = new ArrayList<>(columns());
    if (line.rule() == Rule.ROLES) {
      columns.sort(refusedFirst); // since who may delete something leaves nothing to be refused
    }
    for (String column : columns) {
      expected.put(column, expected(line, column, withoutToken));
      seen.put(column, operations.all().get(line.name()).by(caller(column, line)).kind());
    }
    assertThat(seen).isEqualTo(expected);
  }

  private static List<String> columns() {
    return TABLE.lines().stream()
        .filter(line -> line.rule() == Rule.ROLES)
        .findFirst()
        .map(line -> List.copyOf(line.cells().keySet()))
        .orElseThrow();
  }

  private static Kind expected(Line line, String column, Verdict withoutToken) {
    return switch (line.rule()) {
      case ROLES -> line.cells().get(column) ? Kind.ALLOWED : Kind.FORBIDDEN;
      case PUBLIC -> withoutToken.kind();
      case CLUSTER -> Kind.UNAUTHENTICATED;
      case ABSENT -> Kind.ABSENT;
    };
  }

  /** Each route gets some of them, others in each run, and each bad token is tried at many. */
  @TestFactory
  Stream<DynamicTest> badTokensAreRefusedEverywhere() {
    Map<String, String> bad = cluster.tokens().bad();
    assertThat(bad).hasSizeGreaterThanOrEqualTo(55);
    List<String> names = new ArrayList<>(bad.keySet());
    Collections.shuffle(names, new Random());
    return TABLE.lines().stream()
        .map(line -> {
          Collections.rotate(names, TOKENS_PER_ROUTE); // Each gets its turn.
          // Where a token is not looked at, a few show it: some of these routes are slow.
          int count = line.rule() == Rule.PUBLIC ? 3 : TOKENS_PER_ROUTE;
          Map<String, String> some = new LinkedHashMap<>(bad);
          some.keySet().retainAll(names.subList(0, count));
          return DynamicTest.dynamicTest(line.name(), () -> refusesAll(line, some));
        });
  }

  private static void refusesAll(Line line, Map<String, String> bad) {
    Verdict withoutToken = operations.all().get(line.name()).by(null);
    Kind refusal = line.rule() == Rule.ROLES ? Kind.UNAUTHENTICATED : withoutToken.kind();
    assertThat(withoutToken.kind()).as("without a token").isEqualTo(refusal);
    List<String> accepted = new ArrayList<>();
    bad.forEach((name, token) -> {
      Verdict verdict = operations.all().get(line.name()).by(token);
      if (verdict.kind() != refusal) {
        accepted.add(name + ": " + verdict);
      }
    });
    assertThat(accepted).isEmpty();
  }

  /** For a token that is out already, and for streams that are open. */
  @Test
  void aRoleThatGrantsLessCountsWithinSeconds() {
    role(TwoTenants.DEFAULT, "shrinking", "");
    String token = cluster.tokens().good(TwoTenants.DEFAULT, "shrinking");
    Calls calls = cluster.calls();
    List<CompletableFuture<String>> streams =
        Stream.of(calls.gateway(), calls.node())
            .map(address ->
                CompletableFuture.supplyAsync(
                    () -> endOfWatch(address, token), Thread.ofPlatform().daemon()::start))
            .toList();
    TestCluster.eventually(
        5_000,
        "the role in use",
        () -> {
          assertThat(operations.all().get("node quorate.v1.Kv/Scan").by(token).kind())
              .isEqualTo(Kind.ALLOWED);
          return true;
        });

    assertThat(json("PUT", "/admin/v1/roles/shrinking", TwoTenants.DEFAULT, grants("elsewhere/")))
        .isEqualTo(200);

    for (String name :
        List.of("http GET /v1/kv", "gateway quorate.v1.Kv/Scan", "node quorate.v1.Kv/Scan")) {
      TestCluster.eventually(
          5_000,
          "refusal of " + name,
          () -> {
            assertThat(operations.all().get(name).by(token).kind()).isEqualTo(Kind.FORBIDDEN);
            return true;
          });
    }
    assertThat(streams)
        .allSatisfy(
            stream -> assertThat(stream.get(8, TimeUnit.SECONDS)).isEqualTo("permission_denied"));
  }

  private static String endOfWatch(String address, String token) {
    return TestCluster.eventually(
        5_000,
        "a watch",
        () -> {
          // Until the role has arrived there, it may nothing yet.
          Calls.Told<WatchResponse> told =
              cluster
                  .calls()
                  .grpc(address, PublicMethods.WATCH, WatchRequest.getDefaultInstance(), token);
          assertThat(told.code()).isEqualTo("ok");
          return cluster
              .calls()
              .until(
                  address,
                  PublicMethods.WATCH,
                  WatchRequest.getDefaultInstance(),
                  token,
                  all -> false)
              .code();
        });
  }

  /** The same requests by another tenant: they are done there, and tell nothing of this one. */
  @TestFactory
  Stream<DynamicTest> anotherTenantSeesNothingOfThisOne() {
    return TABLE.lines().stream()
        .filter(line -> line.rule() == Rule.ROLES && line.cells().get("owner"))
        .map(line -> DynamicTest.dynamicTest(line.name(), () -> tellsNothing(line)));
  }

  private static void tellsNothing(Line line) {
    String owner = caller("owner");
    operations.prepare(owner);
    for (String key : List.of("city/paris", "leased", "%7Brights%7D/key")) {
      cluster.calls().http("PUT", "/v1/kv/" + key, owner, MARK);
    }
    for (String role : List.of("owner", "granted")) {
      String stranger = cluster.tokens().good(TwoTenants.OTHER, role);
      assertThat(operations.all().get(line.name()).by(stranger).body()).doesNotContain(MARK);
    }
    assertThat(cluster.calls().http("GET", "/v1/kv/city/paris", owner, "").body()).isEqualTo(MARK);
  }
}
