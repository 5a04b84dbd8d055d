package io.quorate.model.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Entry;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class RevertEffectTest {
  @Test
  void aKeyThatEndsInItsLeaseIsNeverChangedAndIsReportedIfItHasAValue() {
    byte[] key = {'s', '/', '2', 'a'};
    Entry.End lease = new Entry.End(-1, 0x2a);
    Entry service = new Entry(key, new byte[1], 1, 1, 1, lease);
    Entry mutex = new Entry(key, new byte[0], 1, 1, 1, lease);

    assertThat(RevertEffect.of(service, null, false)).isEqualTo(RevertEffect.SKIP);
    assertThat(RevertEffect.of(null, service, false)).isEqualTo(RevertEffect.NONE);
    assertThat(RevertEffect.of(mutex, null, false)).isEqualTo(RevertEffect.NONE);
  }

  @Test
  void aLockIsRecognizedByTheIdThatEtcdHasIssued() {
    byte[] key = "lock/694d000000000abc".getBytes(StandardCharsets.UTF_8);

    assertThat(RevertEffect.mayHoldLock(key, 0x294d000000000abcL)).isTrue();
    assertThat(RevertEffect.mayHoldLock(key, 0xabc)).isFalse();
  }
}
