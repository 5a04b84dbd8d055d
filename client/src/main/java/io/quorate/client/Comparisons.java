package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.RangeDigest;
import io.quorate.v1.Compare;
import io.quorate.v1.TxnRequest;
import java.util.function.BiConsumer;

/**
 * Builds the comparisons that must hold for a {@link Transaction} to succeed. For an absent key,
 * the number, the version, the revisions and the lease are 0, and every comparison of its value is
 * false. Not thread-safe.
 *
 * <p>An empty key, an oversized key or value, or a comparison over the limit throws {@link
 * QuorateException} and adds nothing.
 */
public final class Comparisons {
  private final ByteSink json = new ByteSink(256);

  /** The comparisons as protobuf, for storage nodes. */
  private final TxnRequest.Builder message = TxnRequest.newBuilder();

  Comparisons() {}

  public Comparisons exists(String key) {
    return exists(key.getBytes(UTF_8));
  }

  public Comparisons exists(byte[] key) {
    return existence(key, true);
  }

  public Comparisons absent(String key) {
    return absent(key.getBytes(UTF_8));
  }

  public Comparisons absent(byte[] key) {
    return existence(key, false);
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
    start(key, relation, "value").setValue(ByteString.copyFrom(value));
    JsonBytes.writeBounded(json, value);
    json.write('}');
    return this;
  }

  public Comparisons number(String key, Relation relation, long number) {
    return number(key.getBytes(UTF_8), relation, number);
  }

  /**
   * Compares the key's value as a decimal integer, as {@link Kv#increment} writes it. An absent key
   * counts as 0. The comparison is false for any other value.
   */
  public Comparisons number(byte[] key, Relation relation, long number) {
    start(key, relation, "number").setNumber(number);
    return end(Long.toString(number));
  }

  public Comparisons version(String key, Relation relation, long version) {
    return version(key.getBytes(UTF_8), relation, version);
  }

  /** Compares the key's version: the number of writes since it was created, starting at 1. */
  public Comparisons version(byte[] key, Relation relation, long version) {
    return field(key, relation, "version", version, Compare.Builder::setVersion);
  }

  public Comparisons createRevision(String key, Relation relation, long revision) {
    return createRevision(key.getBytes(UTF_8), relation, revision);
  }

  /** Compares the revision that created the key. */
  public Comparisons createRevision(byte[] key, Relation relation, long revision) {
    return field(key, relation, "create_revision", revision, Compare.Builder::setCreateRevision);
  }

  public Comparisons modRevision(String key, Relation relation, long revision) {
    return modRevision(key.getBytes(UTF_8), relation, revision);
  }

  /** Compares the revision of the key's last write, which is its ETag. */
  public Comparisons modRevision(byte[] key, Relation relation, long revision) {
    return field(key, relation, "mod_revision", revision, Compare.Builder::setModRevision);
  }

  public Comparisons lease(String key, Relation relation, long lease) {
    return lease(key.getBytes(UTF_8), relation, lease);
  }

  /** Compares the id of the lease that the key is attached to. */
  public Comparisons lease(byte[] key, Relation relation, long lease) {
    return field(key, relation, "lease", lease, Compare.Builder::setLease);
  }

  public Comparisons count(String prefix, Relation relation, long count) {
    return count(KeyRange.ofPrefix(prefix.getBytes(UTF_8)), relation, count);
  }

  /**
   * Compares the number of keys in a range. A transaction's ranges may cover at most 25,000 keys.
   */
  public Comparisons count(KeyRange range, Relation relation, long count) {
    requireNotNegative(count);
    start(range, relation, "count").setCount(count);
    return end(Long.toString(count));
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
    start(range, relation, "digest").setDigest(digest);
    return end('"' + RangeDigest.text(digest) + '"');
  }

  /** Starts the success branch: the operations that run if all comparisons hold. */
  public Operations then() {
    return new Operations(copy());
  }

  /** Returns a copy that also requires a condition of a key. */
  Comparisons with(byte[] key, Condition condition) {
    if (!NodeMessages.isSupported(condition)) {
      throw new IllegalArgumentException("a transaction's write can require only one revision");
    }
    return switch (condition.kind()) {
      case ALWAYS -> this;
      case ABSENT -> copy().absent(key);
      case EXISTS -> copy().exists(key);
      case REVISIONS ->
          copy().modRevision(key, Relation.EQUAL, ((Condition.Revisions) condition).revisions()[0]);
    };
  }

  private Comparisons copy() {
    Comparisons copy = new Comparisons();
    copy.json.write(json());
    copy.message.mergeFrom(message.build());
    return copy;
  }

  /** The elements of a JSON list. */
  byte[] json() {
    return json.toByteArray();
  }

  /** Starts a request for storage nodes with these comparisons. */
  TxnRequest.Builder request() {
    return message.clone();
  }

  private Comparisons field(
      byte[] key,
      Relation relation,
      String field,
      long number,
      BiConsumer<Compare.Builder, Long> setter) {
    requireNotNegative(number);
    setter.accept(start(key, relation, field), number);
    return end(Long.toString(number));
  }

  private static void requireNotNegative(long number) {
    if (number < 0) {
      throw new IllegalArgumentException("the number must not be negative: " + number);
    }
  }

  private Comparisons existence(byte[] key, boolean exists) {
    start(key, Relation.EQUAL, "exists").setExists(exists);
    return end(Boolean.toString(exists));
  }

  private Comparisons end(String literal) {
    json.write(literal.getBytes(UTF_8));
    json.write('}');
    return this;
  }

  private Compare.Builder start(byte[] key, Relation relation, String field) {
    open("key", Keys.check(key));
    return target(relation, field).setKey(ByteString.copyFrom(key));
  }

  private Compare.Builder start(KeyRange range, Relation relation, String field) {
    Keys.checkBound(range.end());
    open("start", Keys.checkBound(range.start()));
    json.write(",\"end\":".getBytes(UTF_8));
    JsonBytes.write(json, range.end());
    return target(relation, field)
        .setStart(ByteString.copyFrom(range.start()))
        .setEnd(ByteString.copyFrom(range.end()));
  }

  private void open(String member, byte[] bytes) {
    int size = message.getComparesCount();
    if (size == Limits.MAX_TXN_OPERATIONS) {
      throw Operations.tooMany("comparisons");
    }
    json.write(((size == 0 ? "{\"" : ",{\"") + member + "\":").getBytes(UTF_8));
    JsonBytes.write(json, bytes);
  }

  private Compare.Builder target(Relation relation, String field) {
    if (relation != Relation.EQUAL) {
      json.write((",\"op\":\"" + relation.symbol() + '"').getBytes(UTF_8));
    }
    json.write((",\"" + field + "\":").getBytes(UTF_8));
    return message.addComparesBuilder().setRelation(Compare.Relation.valueOf(relation.name()));
  }
}
