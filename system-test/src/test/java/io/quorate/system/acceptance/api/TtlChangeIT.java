package io.quorate.system.acceptance.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.client.Batch;
import io.quorate.client.BatchResult;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.Lock;
import io.quorate.client.Operations;
import io.quorate.client.QuorateClient;
import io.quorate.client.Transaction;
import io.quorate.client.Watch;
import io.quorate.client.WatchRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.storage.node.NodeCalls;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import io.quorate.v1.ExpireRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Setting, removing and reading a TTL without the value, through each interface. */
final class TtlChangeIT {
  private static final byte[] NONE = {};
  private static final byte[] VALUE = "secret".getBytes(UTF_8);
  private static final Duration HOUR = Duration.ofHours(1);

  private final DevCluster cluster = SharedCluster.get();
  private final Cli cli = new Cli(cluster, cluster.session());
  @AutoClose private final KvApi http = new KvApi(cluster);
  @AutoClose private final QuorateClient client = cluster.client("default");

  private static void assertFails(ErrorCode code, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            QuorateException.class, error -> assertThat(error.code()).isEqualTo(code));
  }

  private static void assertHasAnHour(Kv kv, String key) {
    assertThat(kv.ttl(key).orElseThrow().expiresInMs()).isBetween(3_300_000L, 3_601_000L);
  }

  @Test
  void theJavaClientThroughAGateway() {
    changeOneKey(client.kv(), "ttl/gateway");
    changeKeysOfSeveralGroups(client.kv(), "ttl/gateway/");
  }

  @Test
  void theJavaClientAtTheNodes() throws InterruptedException {
    try (QuorateClient direct =
        QuorateClient.builder(cluster.url()).direct().timeout(Duration.ofMinutes(1)).build()) {
      var _ = direct.auth().login("default", "admin", cluster.password());
      Await.untilTrue(
          "a response from a node",
          () -> direct.kv().ttl("ttl/direct").isEmpty() && direct.directAnswers() > 0);
      changeOneKey(direct.kv(), "ttl/direct");
      changeKeysOfSeveralGroups(direct.kv(), "ttl/direct/");
      long before = direct.directAnswers();
      Await.untilTrue(
          "a node serves the change",
          () -> direct.kv().persist("ttl/direct").version() > 1 && direct.directAnswers() > before);
    }
  }

  private static void changeOneKey(Kv kv, String name) {
    byte[] key = name.getBytes(UTF_8);
    assertFails(ErrorCode.NOT_FOUND, () -> kv.expire(key, HOUR));
    assertThat(kv.ttl(key)).isEmpty();
    Condition unchanged = new Condition.Revisions(new long[] {kv.put(key, VALUE).modRevision()});
    assertFails(ErrorCode.TTL_INVALID, () -> kv.expire(key, Duration.ZERO));
    assertThat(kv.expire(key, HOUR, unchanged).version()).isEqualTo(2);
    assertFails(ErrorCode.PRECONDITION_FAILED, () -> kv.persist(key, unchanged));
    assertHasAnHour(kv, name);
    kv.persist(key);
    assertThat(kv.ttl(key)).contains(Entry.End.NEVER);

    Batch batch =
        new Batch().expire(key, HOUR).persist(key, unchanged).persist("ttl/absent".getBytes(UTF_8));
    assertThat(kv.batch(batch))
        .extracting(BatchResult::error)
        .containsExactly(null, ErrorCode.PRECONDITION_FAILED, ErrorCode.NOT_FOUND);
    assertHasAnHour(kv, name);
    assertThat(kv.get(key).orElseThrow().value()).isEqualTo(VALUE);
  }

  private static void changeKeysOfSeveralGroups(Kv kv, String prefix) {
    List<String> keys = IntStream.range(0, 8).mapToObj(i -> prefix + i).toList();
    Operations expire = Transaction.always();
    Operations persist = Transaction.always();
    for (String key : keys) {
      kv.put(key, VALUE);
      expire.expire(key, HOUR);
      persist.persist(key);
    }
    Transaction ofExistingKeys = persist.build();

    assertThat(kv.commit(expire.build()).transactionId()).isPositive();
    assertFails(ErrorCode.NOT_FOUND, () -> kv.commit(persist.persist("ttl/absent").build()));
    keys.forEach(key -> assertHasAnHour(kv, key));
    assertThat(kv.commit(ofExistingKeys).wrote(7).version()).isEqualTo(3);
    keys.forEach(key -> assertThat(kv.ttl(key)).contains(Entry.End.NEVER));
  }

  @Test
  void aRetryDoesNotSetTheTtlAgain() throws IOException {
    http.put("ttl/retry", "v");
    long first =
        http.send("POST", "/v1/kv/ttl/retry?op=expire&ttl=1h", NONE, "Idempotency-Key", "ttl-1")
            .expect(200)
            .etagRevision();
    client.kv().persist("ttl/retry");

    var retry =
        ExpireRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("ttl/retry"))
            .setRequestId("ttl-1");
    String gateway = cluster.url().getAuthority();
    var token = Map.of("authorization", cluster.session().authorization());
    try (NodeCalls grpc = new NodeCalls("", Optional.empty())) {
      assertThatThrownBy(() -> grpc.call(gateway, PublicMethods.KV_EXPIRE, retry.build(), token))
          .hasMessageContaining("ttl_invalid");
      assertThat(
              grpc.call(
                      gateway,
                      PublicMethods.KV_EXPIRE,
                      retry.setTtlMs(HOUR.toMillis()).build(),
                      token)
                  .getModRevision())
          .isEqualTo(first);
    }
    assertThat(client.kv().ttl("ttl/retry")).contains(Entry.End.NEVER);
  }

  @ParameterizedTest
  @CsvSource({
    "op=expire,'',ttl_invalid",
    "op=expire&ttl=0,'',ttl_invalid",
    "op=expire&ttl=1h,value,invalid_argument",
    "op=persist&ttl=1h,'',invalid_argument",
    "op=increment&ttl=1h,'',invalid_argument"
  })
  void anAmbiguousRequestIsRejected(String query, String body, String code) throws IOException {
    Response response = http.send("POST", "/v1/kv/ttl/absent?" + query, body.getBytes(UTF_8));
    assertThat(response.expect(400).json().path("code").asText()).isEqualTo(code);
  }

  @Test
  void noResponseHasTheValue() throws IOException {
    String password = "a staple for the horse";
    cli.runInProcess("role create ttl-writer --write ttl/box/ --read ttl/other/".split(" ", -1))
        .orFail();
    var _ = client.identities().createUser("ttl-writer", List.of("ttl-writer"), password);
    client.kv().put("ttl/box/a", VALUE);
    String path = "/v1/kv/ttl/box/a";
    try (KvApi writer =
        new KvApi(cluster.url(), new Session(cluster.url(), "default", "ttl-writer", password))) {
      assertThat(writer.send("POST", path + "?op=expire&ttl=1h", NONE).expect(200).body())
          .isEmpty();
      assertThat(
              writer
                  .send("POST", path + "?op=persist", NONE, "If-Match", "\"1\"")
                  .expect(412)
                  .text())
          .doesNotContain("secret");
      String txn = "{\"success\":[{\"expire\":{\"key\":\"ttl/box/a\",\"ttl\":3600}}]}";
      assertThat(writer.postJson("/v1/txn", txn).expect(200).text()).doesNotContain("secret");
      writer.postJson("/v1/txn", txn.replace("box", "other")).expect(403);
      writer.send("POST", "/v1/kv/ttl/other/a?op=persist", NONE).expect(403);
      writer.send("GET", path + "?keys_only=true", NONE).expect(403);
    }
    Response ttl = http.send("GET", path + "?keys_only=true", NONE).expect(200);
    assertThat(ttl.body()).isEmpty();
    assertThat(ttl.header("Quorate-Expires-In-Ms")).isPresent();
  }

  @Test
  void aWatchSeesAPutAndThenTheExpiry() {
    byte[] key = "ttl/watched".getBytes(UTF_8);
    client.kv().put(key, VALUE);
    try (Watch watch = client.kv().watch(WatchRequest.key(key))) {
      client.kv().expire(key, Duration.ofSeconds(1));
      assertThat(watch.next().changes().get(0).put())
          .extracting(KeyValue::valueText)
          .isEqualTo("secret");
      assertThat(watch.next().changes().get(0).isPut()).isFalse();
    }
  }

  @Test
  void aLockStaysHeldAndEndsWithItsLease() {
    byte[] key;
    try (Lock lock = client.locks().lock("ttl", HOUR)) {
      key = lock.key();
      client.kv().persist(key);
      assertThat(client.locks().tryLock("ttl", HOUR)).isEmpty();
      assertThat(client.kv().ttl(key)).contains(new Entry.End(-1, lock.lease().id()));
    }
    assertThat(client.kv().ttl(key)).isEmpty();
  }

  @Test
  void theCli(@TempDir Path directory) throws IOException {
    assertThat(cli.runInProcess("kv", "ttl", "ttl/cli").exitCode()).isEqualTo(3);
    assertThat(cli.runInProcess("kv", "expire", "ttl/cli", "2h").exitCode()).isEqualTo(3);
    http.put("ttl/cli", "v");
    assertThat(cli.runInProcess("kv", "expire", "ttl/cli", "90m").out())
        .startsWith("TTL set to 90m");
    assertThat(cli.runInProcess("kv", "persist", "ttl/cli", "--if-revision", "1").exitCode())
        .isEqualTo(6);
    assertThat(cli.runInProcess("kv", "ttl", "ttl/cli").out()).startsWith("1h");
    assertThat(cli.runInProcess("kv", "ttl", "ttl/cli", "--json").out()).contains("expires_in_ms");
    cli.runInProcess("kv", "persist", "ttl/cli").orFail();
    assertThat(cli.runInProcess("kv", "ttl", "ttl/cli").out()).isEqualTo("no TTL\n");

    Path txn =
        Files.writeString(directory.resolve("txn"), "\npersist ttl/cli\nexpire ttl/cli 1h\n");
    cli.runInProcess("kv", "txn", txn.toString()).orFail();
    assertHasAnHour(client.kv(), "ttl/cli");
  }
}
