package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import io.quorate.v1.Compare;
import io.quorate.v1.TxnRequest;
import java.util.function.BiConsumer;

/**
 * Builds the comparisons that must hold for a {@link Transaction} to succeed. For an absent key,
 * the version, the revisions and the lease are 0, and every comparison of its value is false. Not
 * thread-safe.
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

  /** Compares the key's value with the given one, as unsigned bytes. */
  public Comparisons value(byte[] key, Relation relation, byte[] value) {
    Keys.checkValue(value.length);
    start(key, relation, "value").setValue(ByteString.copyFrom(value));
    JsonBytes.write(json, value);
    json.write('}');
    return this;
  }

  public Comparisons version(String key, Relation relation, long version) {
    return version(key.getBytes(UTF_8), relation, version);
  }

  /** Compares the key's version: the number of writes since it was created, starting at 1. */
  public Comparisons version(byte[] key, Relation relation, long version) {
    return number(key, relation, "version", version, Compare.Builder::setVersion);
  }

  public Comparisons createRevision(String key, Relation relation, long revision) {
    return createRevision(key.getBytes(UTF_8), relation, revision);
  }

  /** Compares the revision that created the key. */
  public Comparisons createRevision(byte[] key, Relation relation, long revision) {
    return number(key, relation, "create_revision", revision, Compare.Builder::setCreateRevision);
  }

  public Comparisons modRevision(String key, Relation relation, long revision) {
    return modRevision(key.getBytes(UTF_8), relation, revision);
  }

  /** Compares the revision of the key's last write, which is its ETag. */
  public Comparisons modRevision(byte[] key, Relation relation, long revision) {
    return number(key, relation, "mod_revision", revision, Compare.Builder::setModRevision);
  }

  public Comparisons lease(String key, Relation relation, long lease) {
    return lease(key.getBytes(UTF_8), relation, lease);
  }

  /** Compares the id of the lease that the key is attached to. */
  public Comparisons lease(byte[] key, Relation relation, long lease) {
    return number(key, relation, "lease", lease, Compare.Builder::setLease);
  }

  /** Starts the success branch: the operations that run if all comparisons hold. */
  public Operations then() {
    return new Operations(json.toByteArray(), message.clone());
  }

  private Comparisons number(
      byte[] key,
      Relation relation,
      String field,
      long number,
      BiConsumer<Compare.Builder, Long> setter) {
    if (number < 0) {
      throw new IllegalArgumentException("the number must not be negative: " + number);
    }
    setter.accept(start(key, relation, field), number);
    return end(Long.toString(number));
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
    Keys.check(key);
    int size = message.getComparesCount();
    if (size == Limits.MAX_TXN_OPERATIONS) {
      throw Operations.tooMany("comparisons");
    }
    json.write((size == 0 ? "{\"key\":" : ",{\"key\":").getBytes(UTF_8));
    JsonBytes.write(json, key);
    if (relation != Relation.EQUAL) {
      json.write((",\"op\":\"" + relation.symbol() + '"').getBytes(UTF_8));
    }
    json.write((",\"" + field + "\":").getBytes(UTF_8));
    return message
        .addComparesBuilder()
        .setKey(ByteString.copyFrom(key))
        .setRelation(Compare.Relation.valueOf(relation.name()));
  }
}
