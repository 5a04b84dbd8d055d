package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.ClientComparison.Target;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the comparisons that must hold for a {@link Transaction} to succeed. For an absent key,
 * the number, the version, the revisions and the lease are 0, and every comparison of its value is
 * false. Not thread-safe.
 *
 * <p>An empty key, an oversized key or value, or a comparison over the limit throws {@link
 * QuorateException} and adds nothing.
 */
public final class Comparisons {
  private final List<ClientComparison> list = new ArrayList<>();

  Comparisons() {}

  public Comparisons exists(String key) {
    return exists(key.getBytes(UTF_8));
  }

  public Comparisons exists(byte[] key) {
    return add(ClientComparison.existence(key, true));
  }

  public Comparisons absent(String key) {
    return absent(key.getBytes(UTF_8));
  }

  public Comparisons absent(byte[] key) {
    return add(ClientComparison.existence(key, false));
  }

  /** Requires the key's value to equal the given one. */
  public Comparisons value(String key, byte[] value) {
    return value(key.getBytes(UTF_8), Relation.EQUAL, value);
  }

  public Comparisons value(String key, Relation relation, byte[] value) {
    return value(key.getBytes(UTF_8), relation, value);
  }

  public Comparisons value(byte[] key, byte[] value) {
    return value(key, Relation.EQUAL, value);
  }

  /**
   * Compares the key's value with the given one, as unsigned bytes. So "9" is above "10"; {@link
   * #number(byte[], Relation, long)} compares integers.
   */
  public Comparisons value(byte[] key, Relation relation, byte[] value) {
    Keys.checkValue(value.length);
    return add(ClientComparison.value(key, relation, value));
  }

  public Comparisons number(String key, Relation relation, long number) {
    return number(key.getBytes(UTF_8), relation, number);
  }

  /**
   * Compares the key's value as a decimal integer, as {@link Kv#increment} writes it. An absent key
   * counts as 0. The comparison is false for any other value.
   */
  public Comparisons number(byte[] key, Relation relation, long number) {
    return add(ClientComparison.of(key, Target.NUMBER, relation, number));
  }

  public Comparisons version(String key, Relation relation, long version) {
    return version(key.getBytes(UTF_8), relation, version);
  }

  /** Compares the key's version: the number of writes since it was created, starting at 1. */
  public Comparisons version(byte[] key, Relation relation, long version) {
    return add(ClientComparison.of(key, Target.VERSION, relation, version));
  }

  public Comparisons createRevision(String key, Relation relation, long revision) {
    return createRevision(key.getBytes(UTF_8), relation, revision);
  }

  /** Compares the revision that created the key. */
  public Comparisons createRevision(byte[] key, Relation relation, long revision) {
    return add(ClientComparison.of(key, Target.CREATE_REVISION, relation, revision));
  }

  public Comparisons modRevision(String key, Relation relation, long revision) {
    return modRevision(key.getBytes(UTF_8), relation, revision);
  }

  /** Compares the revision of the key's last write, which is its ETag. */
  public Comparisons modRevision(byte[] key, Relation relation, long revision) {
    return add(ClientComparison.of(key, Target.MOD_REVISION, relation, revision));
  }

  public Comparisons lease(String key, Relation relation, long lease) {
    return lease(key.getBytes(UTF_8), relation, lease);
  }

  /** Compares the id of the lease that the key is attached to. */
  public Comparisons lease(byte[] key, Relation relation, long lease) {
    return add(ClientComparison.of(key, Target.LEASE, relation, lease));
  }

  public Comparisons count(String prefix, Relation relation, long count) {
    return count(KeyRange.ofPrefix(prefix.getBytes(UTF_8)), relation, count);
  }

  /**
   * Compares the number of keys in a range. A transaction's ranges may cover at most 25,000 keys.
   */
  public Comparisons count(KeyRange range, Relation relation, long count) {
    return add(ClientComparison.of(range, Target.COUNT, relation, count));
  }

  /**
   * Requires that no key with the prefix was written, added or deleted since it had this digest.
   */
  public Comparisons digest(String prefix, long digest) {
    return digest(KeyRange.ofPrefix(prefix.getBytes(UTF_8)), Relation.EQUAL, digest);
  }

  /**
   * Compares the digest of a range with an earlier one from {@link TransactionResult.Rows#digest}.
   *
   * @param relation EQUAL or NOT_EQUAL
   */
  public Comparisons digest(KeyRange range, Relation relation, long digest) {
    if (relation != Relation.EQUAL && relation != Relation.NOT_EQUAL) {
      throw ErrorCode.COMPARE_INVALID.error("digest can only be compared with = or !=");
    }
    return add(ClientComparison.of(range, Target.DIGEST, relation, digest));
  }

  /** Starts the success branch: the operations that run if all comparisons hold. */
  public Operations then() {
    return new Operations(copy());
  }

  /** Returns a copy that also requires a condition of a key. */
  Comparisons with(byte[] key, Condition condition) {
    if (!OperationMessages.isSupported(condition)) {
      throw new IllegalArgumentException("a transaction's write can require only one revision");
    }
    return ClientComparison.of(key, condition).map(more -> copy().add(more)).orElse(this);
  }

  private Comparisons copy() {
    Comparisons copy = new Comparisons();
    copy.list.addAll(list);
    return copy;
  }

  List<ClientComparison> list() {
    return list;
  }

  private Comparisons add(ClientComparison comparison) {
    boolean isSigned = comparison.target() == Target.NUMBER || comparison.target() == Target.DIGEST;
    if (comparison.number() < 0 && !isSigned) {
      throw new IllegalArgumentException("the number must not be negative: " + comparison.number());
    }
    if (comparison.end() == null) {
      Keys.check(comparison.key());
    } else {
      Keys.checkBound(comparison.end());
      Keys.checkBound(comparison.key());
    }
    if (list.size() == Limits.MAX_WIDE_OPERATIONS) {
      throw Operations.tooMany("comparisons");
    }
    list.add(comparison);
    return this;
  }
}
