package io.quorate.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.TokenBasis;
import io.quorate.model.access.DataRights;
import io.quorate.model.access.Principal;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ApiKeyTest {
  private final ApiKey key = ApiKey.generate(12);

  @Test
  void aKeyIsReadAsItWasMade() {
    assertThat(ApiKey.parse(key.text())).contains(key);
    assertThat(key.text()).matches("qk_12k[0-9a-f]{16}_[0-9a-f]{64}");
    assertThat(key.has(key.secretHash())).isTrue();
    assertThat(key.has(ApiKey.generate(12).secretHash())).isFalse();
  }

  @Test
  void aSecretIsInNoLog() {
    assertThat(key.toString()).contains(key.id()).doesNotContain(key.secret());
  }

  @Test
  void whatHasAnotherFormIsNone() {
    String text = key.text();
    for (String other :
        List.of(
            "",
            text + "0",
            text.substring(1),
            text.toUpperCase(java.util.Locale.ROOT),
            text.replace("qk_12k", "qk_012k"),
            text.replace("qk_12k", "qk_9999999999k"))) {
      assertThat(ApiKey.parse(other)).as(other).isEmpty();
    }
    assertThat(inSession(key.id()).author().apiKeyId()).isEqualTo(key.id());
    assertThat(inSession(SignIn.newSessionId()).hasApiKey()).as("a session").isFalse();
  }

  private static Principal inSession(String id) {
    return new Principal(
        "ada",
        2,
        "shop",
        Set.of(),
        Set.of(),
        DataRights.of(Set.of(), List.of()),
        1,
        "",
        id,
        1,
        TokenBasis.getDefaultInstance());
  }
}
