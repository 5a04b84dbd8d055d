package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.EPOCH;
import static io.quorate.storage.data.group.GroupFixture.TENANT;
import static io.quorate.storage.data.group.GroupFixture.delete;
import static io.quorate.storage.data.group.GroupFixture.get;
import static io.quorate.storage.data.group.GroupFixture.put;
import static io.quorate.storage.data.group.GroupFixture.text;
import static io.quorate.storage.data.group.GroupFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Operation.Revise.Action;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.data.command.Command;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TenantRevisionTest {
  private static final int NEIGHBOUR = 2;
  private static final byte[] NO_BOUND = {};

  @TempDir Path directory;
  private GroupFixture fixture;

  @BeforeEach
  void open() {
    fixture = new GroupFixture(directory, GroupLimits.DEFAULT);
    fixture.propose(new Command.AssignShards(NEIGHBOUR, 0, 0, EPOCH, true));
    revise(Action.TRACK, 0);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void neighboursAndLeasesDoNotMoveTheTenantsRevision() {
    long written = write("a", "1");
    writeNeighbour();
    fixture.write(new Operation.GrantLease(TENANT, 0, EPOCH, 9, 60_000), delete(0, "absent"));

    Txn reading = new Txn(List.of(), List.of(new TxnStep.Get(utf8("a"), false)), List.of());
    assertThat(state().revision()).isEqualTo(written);
    assertThat(
            ((Outcome.Committed)
                    fixture.write(new Operation.Transact(TENANT, 0, EPOCH, reading)).get(0))
                .revision())
        .isEqualTo(written);
    assertThat(
            ((ReadResult.AtRevision) read(new ReadOperation.WithRevision(get(0, "a"))))
                .tenantRevision())
        .isEqualTo(written);
  }

  @Test
  void theLastChangeStaysReadableAfterTheGroupIsCompacted() {
    long first = write("a", "1");
    long last = write("a", "2");
    fixture.propose(new Command.Compact(writeNeighbour()));

    assertThat(value(read(get(0, "a", last)))).isEqualTo("2");
    assertThat(changesAfter(last))
        .isEqualTo(new ReadResult.Changed(fixture.machine.position().revision(), List.of()));
    assertThat(code(read(get(0, "a", first)))).isEqualTo(ErrorCode.REVISION_COMPACTED);
    assertThat(changesAfter(first)).isInstanceOf(ReadResult.Compacted.class);
  }

  @Test
  void aRevisionThatWasCurrentAtTheCompactionStaysReadableAfterLaterChanges() {
    long idle = write("a", "1");
    fixture.propose(new Command.Compact(writeNeighbour()));
    long next = write("a", "2");

    assertThat(value(read(get(0, "a", idle)))).isEqualTo("1");
    assertThat(((ReadResult.Changed) changesAfter(idle)).changes())
        .extracting(Change::revision)
        .containsExactly(next);
    assertThat(state().oldest()).isEqualTo(idle);
    assertThat(state().oldestKeys()).containsExactly(utf8("a"));
  }

  /** A gateway takes a page of another revision for a broken invariant. */
  @Test
  void aPageHasTheRequestedRevisionEvenIfALaterOneServedIt() {
    long idle = write("a", "1");
    fixture.propose(new Command.Compact(writeNeighbour()));

    var scan =
        new ReadOperation.Scan(
            TENANT, new int[] {0}, EPOCH, idle, new byte[0], new byte[0], 10, 1_000, false, false);
    assertThat(((ReadResult.Page) read(scan)).revision()).isEqualTo(idle);
  }

  @Test
  void aCompactionWithinALogEntryHidesNoChange() {
    long before = write("a", "1");
    long second =
        ((Outcome.Written) fixture.write(put(0, "a", "2"), put(0, "a", "3")).get(0)).modRevision();
    fixture.propose(new Command.Compact(second));

    assertThat(code(read(get(0, "a", before)))).isEqualTo(ErrorCode.REVISION_COMPACTED);
    assertThat(changesAfter(before)).isInstanceOf(ReadResult.Compacted.class);
  }

  @Test
  void aTenantCompactsOnlyItself() {
    long ofNeighbour = writeNeighbour();
    long first = write("a", "1");
    long second = write("a", "2");

    assertThat(revise(Action.COMPACT, second)).isEqualTo(new Outcome.Revised(second));

    assertThat(code(read(get(0, "a", first)))).isEqualTo(ErrorCode.REVISION_COMPACTED);
    assertThat(changesAfter(first - 1)).isEqualTo(new ReadResult.Compacted(first - 1, second - 1));
    assertThat(((ReadResult.Changed) changesAfter(second - 1)).changes()).hasSize(1);
    assertThat(read(new ReadOperation.Get(NEIGHBOUR, 0, EPOCH, ofNeighbour, false, utf8("k"))))
        .isInstanceOf(ReadResult.Found.class);
    assertThat(revise(Action.COMPACT, second))
        .isEqualTo(new Outcome.Refused(ErrorCode.REVISION_COMPACTED));
    assertThat(revise(Action.COMPACT, second + 1))
        .isEqualTo(new Outcome.Refused(ErrorCode.REVISION_IN_FUTURE));
  }

  @Test
  void aCompactedValueIsNotShownAsAPreviousValue() {
    long secret = write("a", "secret");
    write("a", "public");
    revise(Action.COMPACT, 0);

    ReadResult page =
        read(
            new ReadOperation.Changes(
                TENANT,
                new int[] {0},
                EPOCH,
                false,
                secret,
                NO_BOUND,
                NO_BOUND,
                new ChangeFilter(true, true, true),
                1 << 20,
                0,
                List.of()));

    Change change = ((ReadResult.Changed) page).changes().get(0);
    assertThat(change.hasPreviousValue()).isFalse();
    assertThat(change.previous().value()).isEmpty();
  }

  @Test
  void aRaiseKeepsTheHistoryOfNeighbours() {
    long ofNeighbour = writeNeighbour();
    writeNeighbour();

    assertThat(revise(Action.RAISE, 1L << 50)).isEqualTo(new Outcome.Revised(1L << 50));

    assertThat(write("a", "1")).isEqualTo((1L << 50) + 1);
    assertThat(read(new ReadOperation.Get(NEIGHBOUR, 0, EPOCH, ofNeighbour, false, utf8("k"))))
        .isInstanceOf(ReadResult.Found.class);
  }

  @Test
  void afterARecoveryNoEarlierRevisionStandsForTheCurrentState() {
    long surviving = write("a", "1");
    fixture.propose(new Command.RaiseRevision(1_000_000, Long.MAX_VALUE));

    assertThat(state().revision()).isEqualTo(1_000_000);
    assertThat(changesAfter(surviving + 5)).isInstanceOf(ReadResult.Compacted.class);
  }

  @Test
  void aPendingPollIsEndedAtTheCurrentRevision() {
    long after = write("a", "1");
    GroupFixture.Answers<ReadResult> poll =
        fixture.read(false, changes(after, utf8("x"), utf8("y"), 20_000));
    GroupFixture.Answers<ReadResult> other =
        fixture.read(false, changes(after, utf8("x"), utf8("z"), 20_000));
    long last = write("a", "2");

    read(new ReadOperation.EndPolls(TENANT, EPOCH, utf8("x"), utf8("y")));

    assertThat(poll.results()).containsExactly(new ReadResult.Changed(last, List.of()));
    assertThat(other.count()).isZero();
  }

  private long write(String key, String value) {
    return ((Outcome.Written) fixture.write(put(0, key, value)).get(0)).modRevision();
  }

  private long writeNeighbour() {
    Operation put = new Operation.Put(NEIGHBOUR, 0, EPOCH, Condition.ALWAYS, utf8("k"), utf8("v"));
    return ((Outcome.Written) fixture.write(put).get(0)).modRevision();
  }

  private Outcome revise(Action action, long revision) {
    return fixture.write(new Operation.Revise(TENANT, 0, EPOCH, action, revision)).get(0);
  }

  private ReadResult read(ReadOperation read) {
    return fixture.read(false, read).results().get(0);
  }

  private ReadResult.TenantState state() {
    return (ReadResult.TenantState) read(new ReadOperation.TenantState(TENANT, 0, EPOCH, true));
  }

  private ReadResult changesAfter(long revision) {
    return read(changes(revision, NO_BOUND, NO_BOUND, 0));
  }

  private static ReadOperation changes(long after, byte[] start, byte[] end, int waitMs) {
    return new ReadOperation.Changes(
        TENANT,
        new int[] {0},
        EPOCH,
        false,
        after,
        start,
        end,
        ChangeFilter.ALL,
        1 << 20,
        waitMs,
        List.of());
  }

  private static String value(ReadResult found) {
    return text(((ReadResult.Found) found).entry().value());
  }

  private static ErrorCode code(ReadResult refused) {
    return ((ReadResult.Refused) refused).code();
  }
}
