package io.quorate.cli.fake;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** The bulk route of a {@link FakeGateway}. It deduplicates and rejects records by shard. */
public final class FakeBulk {
  private static final int SHARDS = 64;
  static final String ADVICE =
      "{\"available\":true,\"shards\":" + SHARDS + ",\"records\":1000,\"bytes\":1048576}";

  record Put(int index, byte[] key, byte[] value, long ttlMs) {}

  private final FakeStore store;
  private final Set<String> applied = new HashSet<>();
  private final List<Integer> shardCounts = new CopyOnWriteArrayList<>();

  FakeBulk(FakeStore store) {
    this.store = store;
  }

  /** The number of shards that each request wrote to. */
  public List<Integer> shardCounts() {
    return shardCounts;
  }

  /** Evicts all idempotency keys, as the cluster does after ten minutes. */
  public synchronized void expire() {
    applied.clear();
  }

  static List<Put> read(byte[] body) {
    List<Put> puts = new ArrayList<>();
    for (ByteReader in = new ByteReader(body); in.remaining() > 0; ) {
      byte[] key = in.bytes("key", Limits.MAX_KEY_BYTES);
      puts.add(new Put(puts.size(), key, in.bytes("value", Limits.MAX_VALUE_BYTES), in.varint()));
    }
    if (puts.stream().map(FakeBulk::keyText).distinct().count() != puts.size()) {
      throw new AssertionError("a bulk write repeats a key");
    }
    return puts;
  }

  synchronized String write(List<Put> puts, String idempotencyKey, Predicate<String> isRefused) {
    Map<Integer, List<Put>> blocks = new TreeMap<>();
    for (Put put : puts) {
      blocks.computeIfAbsent(Shards.shardOf(put.key(), SHARDS), none -> new ArrayList<>()).add(put);
    }
    shardCounts.add(blocks.size());
    ArrayNode rejected = FakeGateway.JSON.createArrayNode();
    blocks.forEach((shard, block) -> {
      if (block.stream().map(FakeBulk::keyText).anyMatch(isRefused)) {
        block.forEach(put -> rejected.add(put.index()));
      } else if (applied.add(idempotencyKey + "/" + shard)) {
        block.forEach(this::apply);
      }
    });
    ObjectNode result = FakeGateway.JSON.createObjectNode();
    result.put("written", puts.size() - rejected.size()).put("skipped", 0);
    ArrayNode rejections = result.putArray("rejected");
    if (!rejected.isEmpty()) {
      ObjectNode rejection = rejections.addObject();
      rejection.put("status", 507).put("code", "key_quota_exceeded").set("records", rejected);
    }
    return result.toString();
  }

  private void apply(Put put) {
    store.put(put.key(), put.value(), new Entry.End(put.ttlMs() == 0 ? -1 : put.ttlMs(), 0));
  }

  private static String keyText(Put put) {
    return new String(put.key(), StandardCharsets.ISO_8859_1);
  }
}
