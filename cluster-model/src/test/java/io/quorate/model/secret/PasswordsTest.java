package io.quorate.model.secret;

import static org.assertj.core.api.Assertions.assertThat;

import com.password4j.Argon2Function;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class PasswordsTest {
  private static final String PASSWORD = "PtVCgQ8GtUFbMRATxrs9zR8z";

  /** From the unchanged library. */
  private static final String HASH =
      "$argon2id$v=19$m=19456,t=2,p=1$JV/keATBkJ1NdteLIpKB/w$a5FRpisiBuJyJDe764c69P2ktMKnOX80bee/wgQjbjM";

  @Test
  void oneZeroedBlockIsKeptAndHashesStayTheSame() {
    assertThat(Passwords.ARGON2ID.check(PASSWORD, HASH)).isTrue();

    long[][] blocks = Argon2Template.blocks(Argon2Function.getInstanceFromHash(HASH));
    assertThat(Arrays.stream(blocks).distinct().count()).isOne();
    assertThat(blocks[0]).containsOnly(0);
  }
}
