package io.quorate.storage.control.job.move;

import static io.quorate.storage.data.commit.TxnCluster.KEYS;
import static io.quorate.storage.data.commit.TxnCluster.add;
import static io.quorate.storage.data.commit.TxnCluster.await;
import static io.quorate.storage.data.commit.TxnCluster.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveReply;
import io.quorate.internal.v1.ShardMove;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.data.commit.TxnCluster;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The freeze of a source in which a transaction over several groups holds locks. */
final class MoveDrainTest {
  @TempDir Path directory;
  private TxnCluster cluster;

  @BeforeEach
  void open() {
    cluster = new TxnCluster(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void locksThatStayAbortTheMoveWithTheirReason() {
    assertThat(send(MoveCommand.newBuilder().setBeginExport(true)))
        .isEqualTo(MovePhase.MOVE_PHASE_EXPORTING);
    CompletableFuture<Outcome> transfer =
        cluster.commitWithoutResolve(txn(add(KEYS.get(0), -1), add(KEYS.get(3), 1)));
    assertThatThrownBy(() -> send(MoveCommand.newBuilder().setFreeze(true)))
        .cause()
        .isInstanceOfSatisfying(
            QuorateException.class, error -> assertThat(error.code()).isEqualTo(ErrorCode.CONFLICT))
        .hasMessageContaining("transactions over several groups have not ended in group g3");
    assertThat(call(MoveCommand.newBuilder().setFreeze(true), 1).getHasTransactions())
        .as("for a driver that can wait again")
        .isTrue();
    cluster.heal();
    var _ = await(transfer);
    assertThat(send(MoveCommand.newBuilder().setFreeze(true)))
        .isEqualTo(MovePhase.MOVE_PHASE_FROZEN);
  }

  private MovePhase send(MoveCommand.Builder command) {
    return call(command, 0).getStatus().getPhase();
  }

  private MoveReply call(MoveCommand.Builder command, int drainMs) {
    command.setMove(
        ShardMove.newBuilder()
            .setMoveId(2)
            .setTenantId(TxnCluster.SPREAD)
            .setFirstShard(3)
            .setLastShard(3)
            .setSource("g3")
            .setTarget("g2"));
    return await(
        MoveService.call(
            cluster.group("g3"),
            MoveCall.newBuilder().setGroupId("g3").setCommand(command).setDrainMs(drainMs).build(),
            10));
  }
}
