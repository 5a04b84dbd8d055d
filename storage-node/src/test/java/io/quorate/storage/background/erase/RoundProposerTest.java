package io.quorate.storage.background.erase;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.OperationCodec;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.InMemorySnapshots;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Admission;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.GroupClock;
import io.quorate.storage.data.group.GroupLimits;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.raft.LocalLog;
import io.quorate.storage.data.raft.LocalReplica;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RoundProposerTest {
  private static final byte[] KEY = {'k'};

  /** More entries with responses than one step forgets. */
  private static final int READS = 1_100;

  @Test
  void aRoundBeginsWithoutWaitingForFurtherTicks(@TempDir Path directory) {
    GroupStateMachine machine =
        GroupStateMachine.open(
            "g1", directory, new InMemoryStores(), new InMemorySnapshots(), Runnable::run);
    try (Group group =
        new Group(
            new LocalReplica(new LocalLog(), machine),
            machine,
            GroupLimits.DEFAULT,
            MemoryBudget.ofHeap(),
            Runnable::run,
            new GroupClock(1_000, System::currentTimeMillis, System::nanoTime),
            () -> false)) {
      group.admitBy(
          new Admission() {
            @Override
            public boolean keepsRequestIds() {
              return true;
            }
          });
      await(group.propose(new Command.AssignShards(1, 0, 0, 1, true)));
      await(RoundProposer.complete(group, Command.Erase.Step.ENABLE));
      write(group, new Operation.Put(1, 0, 1, Condition.ALWAYS, KEY, new byte[1]));
      Txn get = new Txn(List.of(), List.of(new TxnStep.Get(KEY, false)), List.of());
      for (int i = 0; i < READS; i++) {
        write(
            group,
            Operation.Idempotent.of(new RequestId(1, i), new Operation.Transact(1, 0, 1, get)));
      }
      write(group, new Operation.Revise(1, 0, 1, Operation.Revise.Action.COMPACT, 0));
      long before = machine.position().revision();

      await(RoundProposer.complete(group, Command.Erase.Step.BEGIN));

      assertThat(RoundProposer.stateOf(group).orElseThrow().isInRound()).isTrue();
      assertThat(machine.position().revision()).as("two steps").isEqualTo(before + 2);
    }
  }

  private static void write(Group group, Operation operation) {
    ByteWriter bytes = new ByteWriter(64);
    OperationCodec.write(operation, bytes);
    CompletableFuture<Object> replied = new CompletableFuture<>();
    group.write(List.of(bytes.toByteArray()), replied::complete);
    await(replied);
  }

  private static void await(CompletionStage<?> stage) {
    var _ = stage.toCompletableFuture().orTimeout(1, TimeUnit.MINUTES).join();
  }
}
