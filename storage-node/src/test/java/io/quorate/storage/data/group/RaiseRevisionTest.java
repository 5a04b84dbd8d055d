package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.EPOCH;
import static io.quorate.storage.data.group.GroupFixture.TENANT;
import static io.quorate.storage.data.group.GroupFixture.get;
import static io.quorate.storage.data.group.GroupFixture.put;
import static io.quorate.storage.data.group.GroupFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.data.command.Command.RaiseRevision;
import io.quorate.storage.data.group.GroupFixture.Answers;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RevisionException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaiseRevisionTest {
  private static final long FLOOR = 1_800_000_000_000_000L;
  private static final long LEASE = 77;

  @TempDir Path directory;
  private GroupFixture fixture;

  @BeforeEach
  void open() {
    fixture = new GroupFixture(directory, GroupLimits.DEFAULT);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void laterWritesAreAboveTheFloorAndKeysKeepTheirRevisions() {
    long before = write(put(0, "a", "1"));
    raise(new RaiseRevision(FLOOR));

    assertThat(write(put(0, "b", "2"))).isEqualTo(FLOOR + 1);
    assertThat(entry("a").modRevision()).isEqualTo(before);
  }

  @Test
  void aReadThatARaiseOvertakesCanBeRetried() {
    var _ = write(put(0, "a", "1"));
    CompletableFuture<?> read =
        fixture
            .group
            .readOwn(keys -> {
              throw new RevisionException(
                  keys.revision(), new Position(1, 1, FLOOR, FLOOR, 0, 0, 0));
            })
            .toCompletableFuture();
    assertThatThrownBy(read::join)
        .cause()
        .isInstanceOfSatisfying(
            QuorateException.class, e -> assertThat(e.code().retryable()).isTrue());
  }

  @Test
  void aFloorThatIsReachedChangesNothing() {
    raise(new RaiseRevision(FLOOR));
    long written = write(put(0, "a", "1"));
    raise(new RaiseRevision(FLOOR, 0));

    assertThat(position().revision()).isEqualTo(written);
    assertThat(position().compactRevision()).isEqualTo(FLOOR);
  }

  @Test
  void revisionsStayExactInJson() {
    assertThatIllegalArgumentException().isThrownBy(() -> new RaiseRevision(1L << 53));
  }

  @Test
  void readsAtRevisionsOfTheLostHistoryAreCompacted() {
    long before = write(put(0, "a", "1"));
    raise(new RaiseRevision(FLOOR));

    for (long revision : new long[] {before, before + 100, FLOOR - 1}) {
      assertThat(fixture.read(false, get(0, "a", revision)).results().get(0))
          .isInstanceOfSatisfying(
              ReadResult.Refused.class,
              refused -> assertThat(refused.code()).isEqualTo(ErrorCode.REVISION_COMPACTED));
    }
  }

  @Test
  void aWaitingWatchDoesNotPassOverTheJump() {
    long before = write(put(0, "a", "1"));
    Answers<ReadResult> waiting = watch(before);
    raise(new RaiseRevision(FLOOR));

    assertThat(waiting.failure().code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(watch(before).results()).containsExactly(new ReadResult.Compacted(before, FLOOR));
  }

  /** The lost leader may have acknowledged another value of the key at the same revision. */
  @Test
  void theETagOfAWriteThatMayNotHaveBeenCommittedMatchesNoMore() {
    long certain = write(put(0, "a", "1"));
    long doubtful = write(put(0, "b", "2"));
    raise(new RaiseRevision(FLOOR, certain));

    Condition stale = new Condition.Revisions(new long[] {doubtful});
    assertThat(fixture.write(new Operation.Put(TENANT, 0, EPOCH, stale, utf8("b"), utf8("3"))))
        .containsExactly(new Outcome.ConditionFailed(FLOOR));
    assertThat(entry("b").value()).isEqualTo(utf8("2"));
    assertThat(entry("a").modRevision()).isEqualTo(certain);
  }

  /** The lost leader may have given its revision to another client, as a fencing token. */
  @Test
  void theRetryOfAWriteThatMayNotHaveBeenCommittedLearnsNoRevision() {
    Operation committed = new Operation.Idempotent(new RequestId(1, 1), 1, put(0, "a", "1"));
    Operation doubtful = new Operation.Idempotent(new RequestId(2, 2), 2, put(0, "b", "2"));
    long first = write(committed);
    long certain = position().revision();
    var _ = write(doubtful);
    raise(new RaiseRevision(FLOOR, certain));

    assertThat(fixture.write(doubtful))
        .containsExactly(new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN));
    assertThat(entry("b").version()).isEqualTo(1);
    assertThat(write(committed)).isEqualTo(first);
  }

  @Test
  void locksKeepTheirQueueAndLeaseButGetNewFencingTokens() {
    fixture.write(new Operation.GrantLease(TENANT, 0, EPOCH, LEASE, 60_000));
    fixture.write(leased("holder"), leased("a waiter"));
    raise(new RaiseRevision(FLOOR));

    assertThat(entry("holder").createRevision()).isEqualTo(FLOOR + 1);
    assertThat(entry("a waiter").createRevision()).isEqualTo(FLOOR + 2);
    assertThat(write(leased("the next"))).isEqualTo(FLOOR + 3);
    fixture.write(new Operation.RevokeLease(TENANT, 0, EPOCH, LEASE));
    assertThat(position().keys()).isZero();
  }

  @Test
  void aHeldLeaderServesNothingUntilItHasReachedTheFloor() {
    fixture.group.hold().below(FLOOR);

    assertThat(fixture.submit(put(0, "a", "1")).failure().code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(fixture.read(false, get(0, "a")).failure().code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(fixture.read(true, get(0, "a")).failure().code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(watch(1).failure().code()).isEqualTo(ErrorCode.UNAVAILABLE);
    raise(new RaiseRevision(FLOOR));
    assertThat(write(put(0, "a", "1"))).isEqualTo(FLOOR + 1);
  }

  @Test
  void theWindowOfRevisionsStartsAgainAtTheFloor() {
    Housekeeping.Settings settings = new Housekeeping.Settings(1_000, 600_000, 3, 1 << 30, 30_000);
    try (Housekeeping housekeeping =
        new Housekeeping(
            fixture.group,
            () -> settings,
            FixedHost.of(CatalogView.getDefaultInstance()),
            id -> 0,
            () -> 0)) {
      housekeeping.tick();
      raise(new RaiseRevision(FLOOR));
      for (int written = 1; written <= 5; written++) {
        fixture.write(put(0, "a", "1"));
        housekeeping.tick();
        fixture.replica.awaitApplied();
        assertThat(position().compactRevision()).isEqualTo(FLOOR + Math.max(0, written - 3));
      }
    }
  }

  private void raise(RaiseRevision raise) {
    var _ = GroupFixture.await(fixture.group.raiseRevision(raise).toCompletableFuture());
  }

  private Position position() {
    return fixture.machine.position();
  }

  private long write(Operation put) {
    return ((Outcome.Written) fixture.write(put).get(0)).modRevision();
  }

  private static Operation leased(String key) {
    return new Operation.Put(
        TENANT, 0, EPOCH, Condition.ALWAYS, utf8(key), utf8(""), new Lifetime(0, LEASE));
  }

  private Entry entry(String key) {
    return ((ReadResult.Found) fixture.read(false, get(0, key)).results().get(0)).entry();
  }

  private Answers<ReadResult> watch(long after) {
    byte[] all = new byte[0];
    return fixture.read(
        false,
        new ReadOperation.Changes(
            TENANT,
            new int[] {0},
            EPOCH,
            false,
            after,
            all,
            all,
            ChangeFilter.ALL,
            1_000,
            20_000,
            List.of()));
  }
}
