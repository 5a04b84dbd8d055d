package io.quorate.model.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.MachineGrant;
import io.quorate.internal.v1.MachineToken;
import io.quorate.proto.error.QuorateException;
import org.junit.jupiter.api.Test;

final class MachineTokensTest {
  private static final String GOLDEN = "qm1_CgFzEgFwGgNoOjEiBAgBEAFxNQ9D";
  private static final MachineToken TOKEN =
      MachineToken.newBuilder()
          .setSecret(ByteString.copyFromUtf8("s"))
          .setPin(ByteString.copyFromUtf8("p"))
          .addGateways("h:1")
          .setGrant(MachineGrant.newBuilder().setNode(true).setGateway(true))
          .build();

  @Test
  void theTextIsFixedAndSurvivesLineBreaks() {
    assertThat(MachineTokens.format(TOKEN)).isEqualTo(GOLDEN);
    assertThat(
            MachineTokens.parse(" " + GOLDEN.substring(0, 9) + "\r\n" + GOLDEN.substring(9) + "\n"))
        .isEqualTo(TOKEN);
  }

  @Test
  void eachIncompleteCopyIsRejected() {
    for (int length = 0; length < GOLDEN.length(); length++) {
      String part = GOLDEN.substring(0, length);
      assertThatThrownBy(() -> MachineTokens.parse(part))
          .isInstanceOf(QuorateException.class)
          .hasMessageContaining("invalid machine token");
    }
  }
}
