package io.quorate.gateway.bulk;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.BulkFormat;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.SortedBlock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The validated records of a body in the {@link BulkFormat}, and their division into sorted blocks.
 * The same body always gives the same blocks, which the deduplication of retries relies on.
 *
 * <p>It runs on an event loop. The limit on records bounds the sorting, which takes linear time for
 * a body that is in order already.
 */
record BulkBody(byte[] body, List<Slice> records) {
  /**
   * A block for one shard.
   *
   * @param records the index in the body of each of its rows
   */
  record Block(int shard, SortedBlock rows, int[] records) {}

  /** A record whose value remains in the body. */
  private record Slice(
      int index, int shard, byte[] key, int valueOffset, int valueLength, long ttlMs) {}

  /**
   * Reads a whole body.
   *
   * @param shards the tenant's number of shards
   * @throws QuorateException INVALID_ARGUMENT, KEY_TOO_LONG, PAYLOAD_TOO_LARGE, TTL_INVALID or
   *     TOO_MANY_OPERATIONS
   */
  static BulkBody read(byte[] body, int shards) {
    List<Slice> records = new ArrayList<>();
    ByteReader in = new ByteReader(body);
    while (in.remaining() > 0) {
      int index = records.size();
      if (index == Limits.MAX_BULK_RECORDS) {
        throw ErrorCode.TOO_MANY_OPERATIONS.error(
            "a bulk write has at most " + Limits.MAX_BULK_RECORDS + " records");
      }
      try {
        records.add(record(index, body, in, shards));
      } catch (MalformedException e) {
        throw ErrorCode.INVALID_ARGUMENT.error(
            "record " + index + " is malformed or truncated: " + e.getMessage(), e);
      } catch (QuorateException e) {
        throw e.prefixed("record " + index + ": ");
      }
    }
    return new BulkBody(body, records);
  }

  private static Slice record(int index, byte[] body, ByteReader in, int shards) {
    int keyLength = in.boundedVarint("the length of the key", Integer.MAX_VALUE);
    int keyOffset = in.skip(keyLength);
    int valueLength = in.boundedVarint("the length of the value", Integer.MAX_VALUE);
    int valueOffset = in.skip(valueLength);
    long ttlMs = in.varint();
    if (keyLength == 0) {
      throw invalid("the key is empty");
    }
    if (keyLength > Limits.MAX_KEY_BYTES) {
      throw ErrorCode.KEY_TOO_LONG.error("the key exceeds " + Limits.MAX_KEY_BYTES + " bytes");
    }
    if (valueLength > Limits.MAX_VALUE_BYTES) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.error(
          "the value exceeds " + Limits.MAX_VALUE_BYTES + " bytes");
    }
    if (ttlMs != 0) {
      Lifetime.checkTtl(ttlMs);
    }
    byte[] key = Arrays.copyOfRange(body, keyOffset, keyOffset + keyLength);
    return new Slice(index, Shards.shardOf(key, shards), key, valueOffset, valueLength, ttlMs);
  }

  /** The number of records. */
  int size() {
    return records.size();
  }

  /**
   * Checks that the caller may write every key.
   *
   * @throws QuorateException PERMISSION_DENIED
   */
  void requireRights(Principal caller) {
    for (Slice record : records) {
      Authorizer.requireWrite(caller, record.key());
    }
  }

  /**
   * Sorts the records by shard and key, and copies them into blocks.
   *
   * @throws QuorateException INVALID_ARGUMENT if a key occurs twice
   */
  List<Block> blocks() {
    records.sort(BulkBody::compare);
    for (int i = 1; i < records.size(); i++) {
      if (Arrays.equals(records.get(i - 1).key(), records.get(i).key())) {
        throw invalid(
            "records %s and %s have the same key; send them in separate requests"
                .formatted(records.get(i - 1).index(), records.get(i).index()));
      }
    }
    List<Block> blocks = new ArrayList<>();
    SortedBlock.Builder rows =
        new SortedBlock.Builder(Math.min(body.length, Limits.MAX_BLOCK_BYTES) / 2);
    for (int from = 0; from < records.size(); ) {
      Block block = block(from, rows);
      blocks.add(block);
      from += block.records().length;
    }
    return blocks;
  }

  /** Builds the block that begins with the sorted record at {@code from}. */
  private Block block(int from, SortedBlock.Builder rows) {
    int shard = records.get(from).shard();
    for (Slice record : records.subList(from, records.size())) {
      byte[] key = record.key();
      if (record.shard() != shard || !rows.hasRoomFor(key.length, record.valueLength())) {
        break;
      }
      rows.add(
          key, 0, key.length, body, record.valueOffset(), record.valueLength(), record.ttlMs());
    }
    int[] indexes = new int[rows.keys()];
    Arrays.setAll(indexes, row -> records.get(from + row).index());
    return new Block(shard, rows.build(), indexes);
  }

  private static int compare(Slice one, Slice other) {
    return one.shard() != other.shard()
        ? Integer.compare(one.shard(), other.shard())
        : Arrays.compareUnsigned(one.key(), other.key());
  }
}
