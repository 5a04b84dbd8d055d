package io.quorate.system.bench.large;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.cli.bench.workload.Distribution;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.Workload;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The records that both systems load in ascending order: {@code key00000000} and so on. Each value
 * is random and follows from the key's number, so it can be checked without a copy.
 *
 * @param isText whether values are letters, which need no base64 in JSON, instead of any bytes
 */
public record Dataset(int keys, int valueBytes, boolean isText) {
  private static final KeySpace KEY_SPACE = new KeySpace("", 0);

  private static final int SAMPLES = 1_000;

  public Dataset {
    if (keys < SAMPLES || keys > KeySpace.MAX_KEYS) {
      throw new IllegalArgumentException(
          "the number of keys must be from " + SAMPLES + " to " + KeySpace.MAX_KEYS + ": " + keys);
    }
    if (valueBytes < 4 || valueBytes % 4 != 0) {
      throw new IllegalArgumentException(
          "the size of values must be a multiple of 4: " + valueBytes);
    }
  }

  /** Requests for random keys of this dataset. */
  Workload workload(Mix mix) {
    return new Workload(mix, Distribution.UNIFORM, keys, KEY_SPACE, valueBytes, 1);
  }

  byte[] key(int number) {
    return KEY_SPACE.key(number);
  }

  byte[] value(int number) {
    byte[] random = new byte[isText ? valueBytes / 4 * 3 : valueBytes];
    new SplittableRandom(number).nextBytes(random);
    return isText ? Base64.getUrlEncoder().encode(random) : random;
  }

  /** The size of all keys and values. */
  public long bytes() {
    return (long) keys * (key(0).length + valueBytes);
  }

  /** The numbers of the first key, the last key, and random ones that differ from call to call. */
  int[] sample() {
    return IntStream.concat(
            IntStream.of(0, keys - 1), new SplittableRandom().ints(SAMPLES - 2, 0, keys))
        .toArray();
  }

  /** Writes the input of {@code quorate kv import}. */
  public void write(Path file) throws IOException {
    byte[] beforeKey = "{\"key\":\"".getBytes(US_ASCII);
    byte[] beforeValue = ("\",\"value\":" + (isText ? "\"" : "{\"base64\":\"")).getBytes(US_ASCII);
    byte[] end = (isText ? "\"}\n" : "\"}}\n").getBytes(US_ASCII);
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 20)) {
      for (int number = 0; number < keys; number++) {
        out.write(beforeKey);
        out.write(key(number));
        out.write(beforeValue);
        out.write(isText ? value(number) : Base64.getEncoder().encode(value(number)));
        out.write(end);
      }
    }
  }
}
