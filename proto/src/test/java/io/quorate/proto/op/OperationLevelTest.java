package io.quorate.proto.op;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OperationLevelTest {
  private static final byte[] KEY = {'k'};

  private static Operation put(int bytes) {
    return new Operation.Put(2, 0, 1, Condition.ALWAYS, KEY, new byte[bytes]);
  }

  private static Operation txn(TxnStep step) {
    return new Operation.Transact(2, 0, 1, new Txn(List.of(), List.of(), List.of(step)));
  }

  @Test
  void whatAnEarlierReleaseCanApplyPasses() {
    assertThat(Stream.of(put(1 << 20), txn(new TxnStep.DeleteRange(KEY, KEY))))
        .map(OperationLevel::refusalBelowEtcdApi)
        .containsOnlyNulls();
  }

  @Test
  void largeValuesWaitForTheLevelInEveryForm() {
    byte[] large = new byte[(1 << 20) + 1];
    SortedBlock block = new SortedBlock.Builder(0).add(KEY, large, 0).build();

    assertThat(
            Stream.of(
                put(large.length),
                Operation.Idempotent.of(new RequestId(1, 2), put(large.length)),
                txn(new TxnStep.Put(KEY, large)),
                new Operation.Ingest(2, 0, 1, Operation.Ingest.Mode.OVERWRITE, block)))
        .map(OperationLevel::refusalBelowEtcdApi)
        .containsOnly(ErrorCode.PAYLOAD_TOO_LARGE);
  }

  @Test
  void newStepsAndOperationsWaitForTheLevel() {
    assertThat(
            Stream.of(
                txn(new TxnStep.Range(RangeQuery.of(KEY, KEY, 0, false, false))),
                txn(new TxnStep.DeleteRange(KEY, KEY, true)),
                new Operation.Revise(2, 0, 1, Operation.Revise.Action.TRACK, 0)))
        .map(OperationLevel::refusalBelowEtcdApi)
        .containsOnly(ErrorCode.OPERATION_UNKNOWN);
  }
}
