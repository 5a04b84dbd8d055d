package io.quorate.proto.queue;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * The name of a lock or an election, and the keys of its queue: one for each lease that holds or
 * waits.
 *
 * <pre>
 * locks/{deploy}/4000000000002a07      elections/{deploy}/4000000000002a07
 * </pre>
 *
 * <p>The name is in braces, so that the whole queue is in one shard: a shard-scoped lease suffices,
 * and its revisions are totally ordered. A key ends with its lease id, as 16 hex digits.
 */
public record QueueName(Kind kind, byte[] name) {
  public static final int MAX_NAME_BYTES = 512;

  private static final int LEASE_DIGITS = 16;
  private static final String LOWER_HEX = "0123456789abcdef";

  /** Matches the key of a place in any queue. Each character represents one byte. */
  private static final Pattern PLACE =
      Pattern.compile("(locks|elections)/\\{[^}]{1,512}}/[0-9a-f]{16}");

  /** The type of queue, which determines its key prefix. */
  public enum Kind {
    LOCK("locks/"),
    ELECTION("elections/");

    private final String root;

    Kind(String root) {
      this.root = root;
    }

    /** The key prefix of all queues of this kind. */
    public byte[] root() {
      return root.getBytes(StandardCharsets.US_ASCII);
    }

    /** The range that has the keys of all queues of this kind. */
    public KeyRange keys() {
      return KeyRange.ofPrefix((root + '{').getBytes(StandardCharsets.US_ASCII));
    }
  }

  /**
   * Validates a user-supplied name.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  public QueueName {
    boolean hasBrace = false;
    for (byte b : name) {
      hasBrace |= b == '}';
    }
    if (name.length == 0 || name.length > MAX_NAME_BYTES || hasBrace) {
      throw QuorateException.invalid(
          "invalid lock or election name: it must be 1 to "
              + MAX_NAME_BYTES
              + " bytes without '}'");
    }
  }

  /** The queue of this kind whose {@link #prefix} a key has, if there is one. */
  public static Optional<QueueName> ofKey(Kind kind, byte[] key) {
    int from = kind.root().length + 1;
    int to = from;
    while (to < key.length && key[to] != '}') {
      to++;
    }
    boolean isInQueue =
        kind.keys().contains(key)
            && to > from
            && to - from <= MAX_NAME_BYTES
            && to + 1 < key.length
            && key[to + 1] == '/';
    return isInQueue
        ? Optional.of(new QueueName(kind, Arrays.copyOfRange(key, from, to)))
        : Optional.empty();
  }

  /** The key prefix of this queue, which no other queue shares. */
  public byte[] prefix() {
    byte[] root = kind.root();
    return new ByteWriter(root.length + name.length + 3)
        .raw(root)
        .u8('{')
        .raw(name)
        .u8('}')
        .u8('/')
        .toByteArray();
  }

  /** The key of a lease's place. */
  public byte[] key(long leaseId) {
    byte[] prefix = prefix();
    return new ByteWriter(prefix.length + LEASE_DIGITS)
        .raw(prefix)
        .raw(HexFormat.of().toHexDigits(leaseId).getBytes(StandardCharsets.US_ASCII))
        .toByteArray();
  }

  /** Whether the key is a lease's place in the queue of any lock or election. */
  public static boolean isPlace(byte[] key) {
    // An import checks every key, and the closing brace rules out most without the pattern.
    int brace = key.length - LEASE_DIGITS - 2;
    return brace > 0
        && key[brace] == '}'
        && PLACE.matcher(new String(key, StandardCharsets.ISO_8859_1)).matches();
  }

  /** The lease id in a key of this queue; empty for any other key that a user put there. */
  public OptionalLong leaseId(byte[] key) {
    byte[] prefix = prefix();
    if (key.length != prefix.length + LEASE_DIGITS
        || !Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)) {
      return OptionalLong.empty();
    }
    String digits = new String(key, prefix.length, LEASE_DIGITS, StandardCharsets.ISO_8859_1);
    boolean isId = digits.chars().allMatch(c -> LOWER_HEX.indexOf(c) >= 0);
    long leaseId = isId ? HexFormat.fromHexDigitsToLong(digits) : 0;
    return leaseId > 0 ? OptionalLong.of(leaseId) : OptionalLong.empty();
  }
}
