package io.quorate.storage.data.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.RequestRow;
import io.quorate.storage.data.apply.state.StoreKeys;
import java.util.Arrays;

/**
 * Rows of a group's own that are read when a replica opens: leases, and requests that were
 * answered. They come from snapshots too. What is read is what was written, byte for byte, and
 * anything else is told as such: a lease with another time would end early.
 */
class OwnRowsFuzzTest {

  /** The first byte: which kind of row, and where its key ends. */
  @FuzzTest
  void whatIsReadIsWhatWasWritten(byte[] input) {
    if (input.length == 0) {
      return;
    }
    boolean isLease = (input[0] & 1) == 0;
    byte[] rest = Arrays.copyOfRange(input, 1, input.length);
    int keyBytes = Math.min(rest.length, Byte.toUnsignedInt(input[0]) >> 1);
    byte[] name = Arrays.copyOf(rest, keyBytes);
    byte[] value = Arrays.copyOfRange(rest, keyBytes, rest.length);
    int shard = isLease ? StoreKeys.LEASES : StoreKeys.REQUESTS;
    byte[] key = StoreKeys.of(StoreKeys.OWN_TENANT, shard, name);
    try {
      if (isLease) {
        LeaseRow row = LeaseRow.read(key, value);
        assertThat(row.storeKey()).isEqualTo(key);
        assertThat(row.value()).isEqualTo(value);
      } else {
        RequestRow row = RequestRow.read(key, value);
        assertThat(row.key().storeKey()).isEqualTo(key);
        assertThat(row.value()).isEqualTo(value);
      }
    } catch (MalformedException refused) {
      assertThat(refused.getMessage()).isNotEmpty();
    }
  }
}
