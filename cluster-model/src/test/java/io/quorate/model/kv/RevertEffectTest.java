package io.quorate.model.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Entry;
import org.junit.jupiter.api.Test;

class RevertEffectTest {
  @Test
  void aKeyThatEndsInItsLeaseReturnsIfItHasAValueAndIsNeverDeleted() {
    byte[] key = {'s', '/', '2', 'a'};
    Entry.End lease = new Entry.End(-1, 0x2a);
    Entry service = new Entry(key, new byte[1], 1, 1, 1, lease);
    Entry mutex = new Entry(key, new byte[0], 1, 1, 1, lease);

    assertThat(RevertEffect.of(service, null, false)).isEqualTo(RevertEffect.UNDELETE);
    assertThat(RevertEffect.of(null, service, false)).isEqualTo(RevertEffect.NONE);
    assertThat(RevertEffect.of(mutex, null, false)).isEqualTo(RevertEffect.NONE);
  }
}
