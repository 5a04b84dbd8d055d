package io.quorate.gateway.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.Eventually;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.fake.RawHttp.Answer;
import io.quorate.gateway.quota.RateLimits;
import io.quorate.internal.v1.TokenBasis;
import io.quorate.model.access.DataRights;
import io.quorate.model.access.KeyRanges;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.BulkFormat;
import io.quorate.proto.op.Limits;
import io.vertx.core.json.JsonObject;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Bulk writes at a gateway in front of three fake groups with eight shards. */
final class BulkRouteTest {
  private static final String TYPE = "Content-Type: " + BulkFormat.MEDIA_TYPE;

  private static EdgeFixture edge;

  @BeforeAll
  static void start() throws InterruptedException {
    edge = EdgeFixture.start(EdgeFixture.limits(20_000));
    upgrade(edge);
  }

  @AfterEach
  void heal() {
    edge.cluster().group("g1").blockRefusal = null;
  }

  @AfterAll
  static void stop() {
    edge.close();
  }

  @Test
  void theFormatHasTheDocumentedBytes() {
    byte[] body = HexFormat.of().parseHex("016102686900" + "016200e0d403");
    ByteWriter encoded = new ByteWriter(16);
    BulkFormat.write(bytes("a"), bytes("hi"), 0, encoded);
    BulkFormat.write(bytes("b"), bytes(""), 60_000, encoded);
    assertThat(encoded.toByteArray()).isEqualTo(body);
    assertThat(post(body).text()).isEqualTo("{\"written\":2,\"skipped\":0,\"rejected\":[]}");
    assertThat(get("a").text()).isEqualTo("hi");
  }

  @Test
  void theLargestRequestIsWrittenInBlocks() {
    long before = revisions();
    Answer answer = post(numbered("many/", Limits.MAX_BULK_RECORDS, "v"));
    assertThat(json(answer).getInteger("written")).isEqualTo(Limits.MAX_BULK_RECORDS);
    assertThat(revisions() - before).as("two blocks for each shard").isEqualTo(16);
    assertThat(get("many/9999").text()).isEqualTo("v");
  }

  @Test
  void theLargestValuesOfOneShardGetBlocksOfTheirOwn() {
    Answer answer = post(numbered("{large}/", 2, "x".repeat(Limits.MAX_VALUE_BYTES)));
    assertThat(json(answer).getInteger("written")).isEqualTo(2);
  }

  @Test
  void existingKeysCanBeKept() {
    post(numbered("kept/", 3, "old"));
    byte[] body = numbered("kept/", 5, "new");
    Answer answer =
        RawHttp.once(edge.port(), "POST", "/v1/bulk?if_absent=true", EdgeFixture.OWNER, body, TYPE);
    assertThat(answer.text()).isEqualTo("{\"written\":2,\"skipped\":3,\"rejected\":[]}");
    assertThat(get("kept/0").text()).isEqualTo("old");
  }

  @Test
  void aRetryAfterAPartialFailureWritesEachKeyOnce() {
    byte[] body = numbered("once/", 100, "v");
    edge.cluster().group("g1").blockRefusal = ErrorCode.OVERLOADED;
    assertFails(post(body, "Idempotency-Key: k"), "outcome_unknown", "some records were written");
    heal();
    assertThat(json(post(body, "Idempotency-Key: k")).getInteger("written")).isEqualTo(100);
    for (int i = 0; i < 100; i++) {
      assertThat(get("once/" + i).header("Quorate-Version")).isEqualTo("1");
    }
  }

  @Test
  void theRecordsAboveAQuotaAreNamed() {
    edge.cluster().group("g1").blockRefusal = ErrorCode.KEY_QUOTA_EXCEEDED;
    List<Integer> ofGroup =
        IntStream.range(0, 100)
            .filter(i -> Shards.shardOf(bytes("quota/" + (99 - i)), 8) % 3 == 0)
            .boxed()
            .toList();
    JsonObject result = json(post(numbered("quota/", 100, "v")));
    JsonObject rejection = result.getJsonArray("rejected").getJsonObject(0);
    assertThat(rejection.getString("code")).isEqualTo("key_quota_exceeded");
    assertThat(rejection.getJsonArray("records")).containsExactlyElementsOf(ofGroup);
    assertThat(result.getInteger("written")).isEqualTo(100 - ofGroup.size());
  }

  @Test
  void anInvalidBodyWritesNothing() {
    long before = revisions();
    assertFails(post(afterOne(bytes("first"), 1, 0)), "invalid_argument", "records 0 and 1");
    assertFails(post(afterOne(new byte[0], 1, 0)), "invalid_argument", "record 1: the key is");
    assertFails(post(afterOne(new byte[4_097], 1, 0)), "key_too_long", "record 1");
    assertFails(
        post(afterOne(bytes("k"), Limits.MAX_VALUE_BYTES + 1, 0)), "payload_too_large", "record 1");
    assertFails(post(afterOne(bytes("k"), 1, 999)), "ttl_invalid", "record 1");
    assertFails(post(afterOne(bytes("k"), 1, -1)), "ttl_invalid", "record 1");
    assertFails(post(new byte[] {1, 'a', 9, 'b'}), "invalid_argument", "record 0 is malformed");
    assertFails(post(numbered("k", 10_001, "")), "too_many_operations", "at most 10000");
    assertFails(
        RawHttp.once(edge.port(), "POST", "/v1/bulk", EdgeFixture.OWNER, new byte[0]),
        "unsupported_media_type",
        BulkFormat.MEDIA_TYPE);
    assertThat(revisions()).isEqualTo(before);
  }

  @Test
  void oneKeyOutsideTheCallersPrefixesDeniesTheRequest() {
    KeyRanges ranges = KeyRanges.of(List.of(KeyRange.ofPrefix(bytes("fi"))));
    Principal caller =
        new Principal(
            "u",
            2,
            "t",
            Set.of(),
            Set.of("r"),
            new DataRights(ranges, ranges),
            1,
            "k",
            "s",
            1,
            TokenBasis.getDefaultInstance());
    BulkBody.read(afterOne(bytes("fine"), 1, 0), 8).requireRights(caller);
    BulkBody outside = BulkBody.read(afterOne(bytes("other"), 1, 0), 8);
    assertThatThrownBy(() -> outside.requireRights(caller))
        .isInstanceOfSatisfying(
            QuorateException.class,
            denied -> assertThat(denied.code()).isEqualTo(ErrorCode.PERMISSION_DENIED));
  }

  @Test
  void bulkWritesWaitForTheFormatLevelAndCountEachRecord() throws InterruptedException {
    RateLimits rates = new RateLimits(50, 900_000, 0, 0);
    try (EdgeFixture limited = EdgeFixture.start(EdgeFixture.limits(20_000, rates))) {
      byte[] body = numbered("k", 10_000, "");
      assertFails(
          RawHttp.once(limited.port(), "POST", "/v1/bulk", EdgeFixture.OWNER, body, TYPE),
          "unavailable",
          "use batches");
      assertThat(advice(limited).text())
          .isEqualTo("{\"available\":false,\"shards\":8,\"records\":50,\"bytes\":900000}");
      upgrade(limited);
      Eventually.until(() ->
          RawHttp.once(limited.port(), "POST", "/v1/bulk", EdgeFixture.OWNER, body, TYPE).status()
              == 200);
      assertThat(Integer.parseInt(advice(limited).header("Retry-After"))).isGreaterThan(100);
    }
  }

  private static void upgrade(EdgeFixture fixture) throws InterruptedException {
    fixture.cluster().raiseTo(FormatLevel.ETCD_API);
    Eventually.until(() -> advice(fixture).text().contains("\"available\":true"));
  }

  private static Answer advice(EdgeFixture fixture) {
    return RawHttp.once(fixture.port(), "GET", "/v1/bulk", EdgeFixture.OWNER, new byte[0]);
  }

  private static void assertFails(Answer answer, String code, String detail) {
    assertThat(json(answer).getString("code")).as(answer.text()).isEqualTo(code);
    assertThat(json(answer).getString("detail")).contains(detail);
  }

  private static long revisions() {
    return IntStream.rangeClosed(1, 3)
        .mapToLong(i -> edge.cluster().group("g" + i).revision())
        .sum();
  }

  /** Records in descending order of their numbers. */
  private static byte[] numbered(String prefix, int count, String value) {
    ByteWriter body = new ByteWriter(256);
    for (int i = count - 1; i >= 0; i--) {
      BulkFormat.write(bytes(prefix + i), bytes(value), 0, body);
    }
    return body.toByteArray();
  }

  /** A valid record, and then this one. */
  private static byte[] afterOne(byte[] key, int valueBytes, long ttlMs) {
    ByteWriter body = new ByteWriter(256);
    BulkFormat.write(bytes("first"), bytes("1"), 0, body);
    BulkFormat.write(key, new byte[valueBytes], ttlMs, body);
    return body.toByteArray();
  }

  private static Answer post(byte[] body) {
    return RawHttp.once(edge.port(), "POST", "/v1/bulk", EdgeFixture.OWNER, body, TYPE);
  }

  private static Answer post(byte[] body, String header) {
    return RawHttp.once(edge.port(), "POST", "/v1/bulk", EdgeFixture.OWNER, body, TYPE, header);
  }

  private static Answer get(String key) {
    return RawHttp.once(edge.port(), "GET", "/v1/kv/" + key, EdgeFixture.OWNER, new byte[0]);
  }

  private static JsonObject json(Answer answer) {
    return new JsonObject(answer.text());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
