package io.quorate.gateway.lease;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.quorate.model.lease.LeaseGrant;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Limits;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.Map;
import java.util.Set;

/**
 * Bodies that ask for a lease: refused with a code, or what a general reader finds in the same
 * bytes. Times and numbers are read a second time by arithmetic without limits.
 */
class GrantRequestFuzzTest {
  private static final Map<String, Long> UNITS_MS =
      Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

  @FuzzTest
  void whatIsAcceptedIsWhatTheBodySays(byte[] body) {
    LeaseGrant request;
    try {
      request = GrantRequest.read(body);
    } catch (QuorateException refused) {
      assertThat(refused.code().httpStatus()).isBetween(400, 499);
      assertThat(refused.detail()).isNotEmpty();
      return;
    }
    JsonObject json = (JsonObject) Json.decodeValue(Buffer.buffer(body));
    assertThat(Set.of("ttl", "id", "scope")).containsAll(json.fieldNames());
    assertThat(request.ttlMs()).isBetween(Limits.MIN_TTL_MS, Limits.MAX_TTL_MS);
    assertThat(BigDecimal.valueOf(request.ttlMs()))
        .isEqualByComparingTo(millis(json.getValue("ttl")));
    BigInteger id =
        json.containsKey("id") ? new BigInteger(json.getValue("id").toString()) : BigInteger.ZERO;
    assertThat(BigInteger.valueOf(request.chosenId())).isEqualTo(id);
    assertThat(request.scope()).isEqualTo(bytes(json.getValue("scope")));
  }

  /** The sum of parts such as {@code 1.5h} and {@code 30m}. */
  private static BigDecimal millis(Object ttl) {
    BigDecimal sum = BigDecimal.ZERO;
    for (String part : ttl.toString().split("(?<=[a-z])(?![a-z])(?=.)", -1)) {
      String number = part.replaceFirst("[a-z]+$", "");
      String unit = part.substring(number.length());
      long unitMs = UNITS_MS.getOrDefault(unit.isEmpty() ? "s" : unit, 0L);
      sum = sum.add(new BigDecimal(number).multiply(BigDecimal.valueOf(unitMs)));
    }
    return sum;
  }

  private static byte[] bytes(Object json) {
    return json == null
        ? null
        : json instanceof JsonObject object
            ? Base64.getDecoder().decode(object.getString("base64"))
            : ((String) json).getBytes(UTF_8);
  }
}
