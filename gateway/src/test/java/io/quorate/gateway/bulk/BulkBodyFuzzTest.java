package io.quorate.gateway.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.BulkFormat;
import io.quorate.proto.op.SortedBlock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Bodies of bulk writes. The blocks of an accepted body hold exactly its records, each in the shard
 * of its key. Any other body is rejected with a client error.
 */
class BulkBodyFuzzTest {
  private static final int SHARDS = 4;

  @FuzzTest
  void theBlocksHoldTheRecordsOfTheBody(byte[] body) {
    List<BulkBody.Block> blocks;
    try {
      blocks = BulkBody.read(body, SHARDS).blocks();
    } catch (QuorateException rejected) {
      assertThat(rejected.code().httpStatus()).isBetween(400, 499);
      assertThat(rejected.detail()).contains("record");
      return;
    }
    Map<Integer, byte[]> records = new TreeMap<>();
    for (BulkBody.Block block : blocks) {
      assertThat(block.rows().hasValidTtls()).isTrue();
      SortedBlock.Cursor row = block.rows().cursor();
      for (int index : block.records()) {
        assertThat(row.next()).isTrue();
        assertThat(Shards.shardOf(row.key(), SHARDS)).isEqualTo(block.shard());
        ByteWriter record = new ByteWriter(BulkFormat.size(row.key(), row.value(), row.ttlMs()));
        BulkFormat.write(row.key(), row.value(), row.ttlMs(), record);
        assertThat(records.put(index, record.toByteArray())).isNull();
      }
      assertThat(row.next()).isFalse();
    }
    ByteWriter again = new ByteWriter(body.length);
    records.values().forEach(again::raw);
    assertThat(again.toByteArray()).isEqualTo(body);
  }
}
