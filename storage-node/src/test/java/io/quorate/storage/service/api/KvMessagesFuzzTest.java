package io.quorate.storage.service.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TokenBasis;
import io.quorate.model.access.DataRights;
import io.quorate.model.access.Principal;
import io.quorate.model.kv.KeyMessages;
import io.quorate.model.kv.KeyOperation;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.scan.ScanRange;
import io.quorate.proto.auth.Role;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.XxHash64;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.OperationCodec;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.quorate.storage.platform.memory.MemoryUse;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.ScanRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Messages of users of the gRPC interface, with fields as odd as they come: refused with a code, or
 * an operation that replicas can read from the log.
 */
class KvMessagesFuzzTest {
  private static final int TENANT = 7;
  private static final int SHARDS = 16;
  private static final CatalogView CATALOG =
      CatalogView.newBuilder()
          .setEpoch(3)
          .addGroups(GroupRecord.newBuilder().setGroupId("g1").addReplicas("n1"))
          .addTenants(TenantRecord.newBuilder().setTenantId(TENANT).setShards(SHARDS))
          .addRoutes(
              ShardRangeRecord.newBuilder()
                  .setTenantId(TENANT)
                  .setLastShard(SHARDS - 1)
                  .setGroupId("g1"))
          .build();
  private static final KvSession SESSION =
      new KvSession(
          new Principal(
              "u",
              TENANT,
              "t",
              Set.of(Role.WRITER),
              Set.of(),
              DataRights.of(Set.of(Role.WRITER), List.of()),
              1,
              "k",
              "s",
              1,
              TokenBasis.getDefaultInstance()),
          RoutingTable.of(CATALOG),
          null,
          null,
          new CallMemory(MemoryBudget.ofHeap().account(MemoryUse.RESPONSES)),
          null);

  /** The first byte: even for a batch, odd for a scan. */
  @FuzzTest
  void whatIsNotRefusedCanBeApplied(byte[] input) {
    if (input.length == 0) {
      return;
    }
    byte[] message = Arrays.copyOfRange(input, 1, input.length);
    try {
      if ((input[0] & 1) == 0) {
        BatchRequest.parseFrom(message).getOperationsList().forEach(KvMessagesFuzzTest::operation);
      } else {
        scan(ScanRequest.parseFrom(message));
      }
    } catch (InvalidProtocolBufferException notAMessage) {
      // The gRPC layer refuses it.
    }
  }

  private static void operation(BatchOperation message) {
    try {
      KeyOperation operation = KeyMessages.operation(message);
      if (operation instanceof KeyOperation.Write write) {
        logged(SESSION.route(write));
      } else {
        routed(SESSION.route(operation.key(), message.getGet()));
      }
    } catch (QuorateException refused) {
      assertThat(refused.code().httpStatus()).isBetween(400, 499);
    }
  }

  private static void logged(Operation operation) {
    byte[] bytes = OperationCodec.encode(WriteContext.NONE, operation);
    Operation read = OperationCodec.read(new ByteReader(bytes));
    assertThat(read).usingRecursiveComparison().isEqualTo(operation);
  }

  /** The shard by the published rule, written down another way. */
  private static void routed(ReadOperation.Get get) {
    String text = new String(get.key(), ISO_8859_1);
    String routing = text.replaceFirst("(?s)^[^{]*\\{([^}]+)\\}.*$", "$1");
    long hash = XxHash64.hash(routing.getBytes(ISO_8859_1));
    assertThat(get.shard()).isEqualTo((int) Long.remainderUnsigned(hash, SHARDS));
  }

  private static void scan(ScanRequest message) {
    ScanRange range;
    try {
      range = KvScan.range(message);
    } catch (QuorateException refused) {
      assertThat(refused.code().httpStatus()).isBetween(400, 499);
      return;
    }
    // Keys near the bounds, where an end is one off.
    byte[] prefix = message.getPrefix().toByteArray();
    byte[] longer = Arrays.copyOf(range.start(), range.start().length + 1);
    for (byte[] key : new byte[][] {range.start(), range.end(), prefix, longer}) {
      boolean within = range.contains(key);
      boolean begins = Arrays.equals(Arrays.copyOf(key, prefix.length), prefix);
      if (prefix.length > 0) {
        assertThat(within).isEqualTo(key.length >= prefix.length && begins);
      }
      if (key.length > 0 && key.length <= Limits.MAX_KEY_BYTES) {
        assertThat(range.after(key).contains(key)).isFalse();
      }
      assertThat(inStore(range, key)).isEqualTo(within);
    }
  }

  /** The same where the key stands in the store, which sorts as keys do within one shard only. */
  private static boolean inStore(ScanRange range, byte[] key) {
    int last = (1 << 14) - 1;
    byte[] start = StoreKeys.of(TENANT, last, range.start());
    byte[] end = StoreKeys.endOf(TENANT, last, range.end());
    byte[] stored = StoreKeys.of(TENANT, last, key);
    assertThat(StoreKeys.keyOf(stored)).isEqualTo(key);
    return Arrays.compareUnsigned(start, stored) <= 0 && Arrays.compareUnsigned(stored, end) < 0;
  }
}
