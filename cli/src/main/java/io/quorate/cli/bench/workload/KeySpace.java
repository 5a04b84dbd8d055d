package io.quorate.cli.bench.workload;

import java.nio.charset.StandardCharsets;

/**
 * Maps a key's number to its bytes, such as {@code bench/key00000042}. For scans, keys are grouped
 * into numbered buckets of one scan's size: {@code bench/{00000000}/key00000042}. The bucket's
 * number is a hash tag ({@link io.quorate.proto.key.Shards}), so a bucket is in one shard, and its
 * prefix matches exactly its keys.
 *
 * @param bucketKeys the number of keys in a bucket; 0 for no buckets
 */
public record KeySpace(String prefix, int bucketKeys) {
  /** Key numbers have eight digits. */
  public static final long MAX_KEYS = 100_000_000;

  public byte[] key(long number) {
    return (bucketText(number) + "key" + digits(number)).getBytes(StandardCharsets.UTF_8);
  }

  /** The prefix that matches exactly the keys of this key's bucket. */
  public byte[] bucket(long number) {
    return bucketText(number).getBytes(StandardCharsets.UTF_8);
  }

  private String bucketText(long number) {
    return bucketKeys == 0 ? prefix : prefix + "{" + digits(number / bucketKeys) + "}/";
  }

  /** Pads to eight digits, without a formatter, since this is on the hot path. */
  private static String digits(long number) {
    return Long.toString(MAX_KEYS + number).substring(1);
  }
}
