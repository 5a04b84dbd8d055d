package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.EPOCH;
import static io.quorate.storage.data.group.GroupFixture.TENANT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.MoveCall;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.control.job.move.MoveService;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.platform.memory.RequestIdBudget;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A tenant that has used up the node's memory for request ids. */
class RequestIdAdmissionTest {
  private static final int OTHER = TENANT + 1;

  private GroupFixture fixture;
  private Outcome first;

  @BeforeEach
  void fill(@TempDir Path directory) {
    fixture = new GroupFixture(directory, GroupLimits.DEFAULT);
    fixture.group.admitBy(
        new Admission() {
          @Override
          public boolean keepsRequestIds() {
            return true;
          }
        });
    fixture.propose(new Command.AssignShards(OTHER, 0, 3, EPOCH, true));
    first = write(TENANT, -1);
    for (int from = 0; from < RequestIdBudget.GUARANTEED_IDS; from += 1_000) {
      fixture.write(
          IntStream.range(from, from + 1_000)
              .mapToObj(number -> keyed(TENANT, number))
              .toArray(Operation[]::new));
    }
    // Other groups hold all but the last kilobyte.
    fixture
        .memory
        .requestIds()
        .add(fixture.memory.limitBytes() - fixture.machine.requests().indexBytes() - 1_024);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private static Operation keyed(int tenantId, int number) {
    return Operation.Idempotent.of(
        new RequestId(tenantId, number),
        new Operation.Put(tenantId, 0, EPOCH, Condition.ALWAYS, new byte[1], new byte[1]));
  }

  private Outcome write(int tenantId, int number) {
    return fixture.write(keyed(tenantId, number)).get(0);
  }

  @Test
  void itsNewIdsAreRejected() {
    assertThat(Refusals.of(write(TENANT, -2)).code()).isEqualTo(ErrorCode.TOO_MANY_REQUESTS);
    assertThat(fixture.group.requestIds().rejections()).isOne();
  }

  @Test
  void itsRetriesGetTheirResponses() {
    assertThat(write(TENANT, -1)).isEqualTo(first);
    assertThat(fixture.group.requestIds().rejections()).isZero();
  }

  @Test
  void itsWritesWithoutIdsAndOtherTenantsPass() {
    assertThat(fixture.write(GroupFixture.put(0, "k", "v"), keyed(OTHER, 0)))
        .hasOnlyElementsOfType(Outcome.Written.class);
  }

  @Test
  void itIsAdmittedAgainWhenItsIdsHaveExpired() {
    fixture.monotonicMs.addAndGet(Limits.DEDUPLICATION_RETENTION_MS + GroupFixture.ELECTION_MS + 1);

    fixture.propose(new Command.Expire(0, Limits.MAX_EXPIRE_STEP));

    assertThat(write(TENANT, -2)).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void aClosedReplicaReturnsItsMemory() {
    RequestIdBudget budget = fixture.memory.requestIds();
    long held = fixture.machine.requests().indexBytes();
    assertThat(budget.admits(TENANT, Long.MAX_VALUE, held)).isFalse();

    fixture.close();

    assertThat(budget.admits(TENANT, Long.MAX_VALUE, held)).isTrue();
  }

  @Test
  void aTenantWithFewIdsIsRejectedAtTheCeiling() {
    fixture.memory.requestIds().add(fixture.memory.limitBytes() / 2);
    assertThat(write(OTHER, 0)).isInstanceOf(Outcome.Written.class);

    fixture.memory.requestIds().add(1_024);

    assertThat(Refusals.of(write(OTHER, 1)).code()).isEqualTo(ErrorCode.TOO_MANY_REQUESTS);
    assertThat(write(TENANT, -1)).isEqualTo(first);
  }

  @Test
  void aFollowerWithoutMemoryLimitsOnlyTheBusyTenant() {
    fixture.memory.requestIds().add(-fixture.memory.limitBytes() / 2);
    assertThat(write(TENANT, -2)).isInstanceOf(Outcome.Written.class);

    fixture.group.requestIds().limitByPeers(() -> true);

    assertThat(Refusals.of(write(TENANT, -3)).code()).isEqualTo(ErrorCode.TOO_MANY_REQUESTS);
    assertThat(write(OTHER, 0)).isInstanceOf(Outcome.Written.class);
    assertThat(fixture.group.requestIds().admitsMove()).isFalse();
  }

  @Test
  void aMoveIsAbortedAQuarterAboveTheLimit() {
    MoveCall.Builder call = MoveCall.newBuilder();
    call.getCommandBuilder().getStageBuilder().addRequestsBuilder();
    fixture.memory.requestIds().add(fixture.memory.limitBytes() / 4);
    assertThat(fixture.group.requestIds().admitsMove()).isTrue();

    fixture.memory.requestIds().add(1_024);

    assertThatThrownBy(MoveService.call(fixture.group, call.build(), 1).toCompletableFuture()::join)
        .cause()
        .hasMessageContaining("no memory for the tenant's idempotency keys")
        .isInstanceOfSatisfying(
            QuorateException.class,
            error -> assertThat(error.code()).isEqualTo(ErrorCode.CONFLICT));
  }
}
