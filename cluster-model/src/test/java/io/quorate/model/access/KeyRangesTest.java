package io.quorate.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Keys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class KeyRangesTest {
  private static final byte[] ALPHABET = {0, 1, (byte) 0xFF};

  @Test
  void aRangeOverTwoNeighboursIsCovered() {
    KeyRanges ranges = KeyRanges.of(List.of(range("b", "c"), range("a", "b")));

    assertThat(ranges.covers(key("a"), key("c"))).isTrue();
    assertThat(ranges.covers(key("a"), key("c\0"))).isFalse();
    assertThat(ranges.covers(key("a"), key(""))).isFalse();
  }

  @Test
  void theEmptyPrefixIsAllAndSoAreHalvesThatMeet() {
    assertThat(KeyRanges.of(List.of(KeyRange.ofPrefix(key("")))).isAll()).isTrue();
    assertThat(KeyRanges.of(List.of(range("", "m"), range("m", ""))).isAll()).isTrue();
    assertThat(KeyRanges.of(List.of(range("", "m"), range("n", ""))).isAll()).isFalse();
    assertThat(KeyRanges.of(List.of(range("b", "a"))).isEmpty()).isTrue();
  }

  @Test
  void twoSetsOverlapIfTheyShareAKey() {
    List<byte[]> keys = keys(3);
    List<byte[]> bounds = keys(2);
    SplittableRandom random = new SplittableRandom(7);
    for (int round = 0; round < 5_000; round++) {
      KeyRanges one = mostlySingleKeys(random, bounds);
      KeyRanges other = mostlySingleKeys(random, bounds);
      assertThat(one.overlaps(other))
          .as("round %s", round)
          .isEqualTo(keys.stream().anyMatch(key -> one.contains(key) && other.contains(key)));
    }
  }

  private static KeyRanges mostlySingleKeys(SplittableRandom random, List<byte[]> bounds) {
    List<KeyRange> given = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      byte[] start = pick(random, bounds);
      given.add(
          new KeyRange(
              start, random.nextInt(4) == 0 ? pick(random, bounds) : Keys.successor(start)));
    }
    return KeyRanges.of(given);
  }

  /** Against sets of keys: all of up to three bytes stand for all there are. */
  @Test
  void itIsTheUnionOfItsRanges() {
    List<byte[]> keys = keys(3);
    List<byte[]> bounds = keys(2);
    SplittableRandom random = new SplittableRandom(5);
    for (int round = 0; round < 2_000; round++) {
      List<KeyRange> given = new ArrayList<>();
      for (int i = random.nextInt(5); i > 0; i--) {
        given.add(new KeyRange(pick(random, bounds), pick(random, bounds)));
      }
      KeyRanges ranges = KeyRanges.of(given);
      for (byte[] key : keys) {
        assertThat(ranges.contains(key))
            .as("%s in %s", Arrays.toString(key), given)
            .isEqualTo(given.stream().anyMatch(range -> isIn(key, range)));
      }
      KeyRange asked = new KeyRange(pick(random, bounds), pick(random, bounds));
      if (keys.stream().anyMatch(key -> isIn(key, asked))) {
        assertThat(ranges.covers(asked.start(), asked.end()))
            .as("%s of %s", asked, given)
            .isEqualTo(
                keys.stream()
                    .filter(key -> isIn(key, asked))
                    .allMatch(key -> given.stream().anyMatch(range -> isIn(key, range))));
      }
    }
  }

  private static boolean isIn(byte[] key, KeyRange range) {
    return Arrays.compareUnsigned(key, range.start()) >= 0
        && (range.end().length == 0 || Arrays.compareUnsigned(key, range.end()) < 0);
  }

  private static List<byte[]> keys(int length) {
    List<byte[]> keys = new ArrayList<>(List.of(new byte[0]));
    for (int from = 0, i = 0; i < length; i++) {
      int to = keys.size();
      for (byte[] shorter : List.copyOf(keys.subList(from, to))) {
        for (byte last : ALPHABET) {
          byte[] key = Arrays.copyOf(shorter, shorter.length + 1);
          key[shorter.length] = last;
          keys.add(key);
        }
      }
      from = to;
    }
    return keys;
  }

  private static byte[] pick(SplittableRandom random, List<byte[]> keys) {
    return keys.get(random.nextInt(keys.size()));
  }

  private static KeyRange range(String start, String end) {
    return new KeyRange(key(start), key(end));
  }

  private static byte[] key(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
