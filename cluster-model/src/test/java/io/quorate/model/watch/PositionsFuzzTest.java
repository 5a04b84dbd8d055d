package io.quorate.model.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Tokens by which watches resume, as clients send them: refused as such, or read as a plainer
 * reader reads them, whatever the groups are. A watch that begins anywhere else would lose changes.
 */
class PositionsFuzzTest {

  @FuzzTest
  void whatIsResumedIsWhatTheTokenSays(byte[] input) {
    String token = new String(input, UTF_8);
    Map<String, Long> read;
    try {
      read = Positions.parse(token);
    } catch (QuorateException refused) {
      assertThat(refused.code()).isEqualTo(ErrorCode.RESUME_TOKEN_INVALID);
      assertThat(refused.detail()).isNotEmpty();
      return;
    }
    assertThat(read).isEqualTo(plainly(token));
    List<String> groups = List.copyOf(new TreeSet<>(read.keySet()));
    Positions all = Positions.resume(token, groups);
    for (int part = 0; part < groups.size(); part++) {
      assertThat(all.at(part)).isEqualTo(read.get(groups.get(part))).isNotNegative();
    }
    assertThat(Positions.parse(all.text())).isEqualTo(read);
    assertThat(Positions.resume(all.text(), groups).equalTo(all)).isTrue();
  }

  private static Map<String, Long> plainly(String token) {
    Map<String, Long> revisions = new HashMap<>();
    String rest = token + ",";
    while (!rest.isEmpty()) {
      String part = rest.substring(0, rest.indexOf(','));
      rest = rest.substring(part.length() + 1);
      String group = part.replaceFirst("(?s):.*", "");
      BigInteger revision = new BigInteger(part.substring(group.length() + 1));
      assertThat(revisions.put(group, revision.longValueExact())).isNull();
    }
    return revisions;
  }
}
