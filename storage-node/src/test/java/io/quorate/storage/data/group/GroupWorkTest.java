package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.EPOCH;
import static io.quorate.storage.data.group.GroupFixture.TENANT;
import static io.quorate.storage.data.group.GroupFixture.put;
import static io.quorate.storage.data.group.GroupFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WorkReport;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.LeaseKey;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.LostVersions;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.op.VersionRules;
import io.quorate.runtime.fair.Work;
import io.quorate.runtime.fair.WorkEstimates;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.reads.FairReads;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GroupWorkTest {
  private static final int LARGE = 500_000;
  private static final int QUIET = 2;

  private GroupFixture fixture;

  @BeforeEach
  void open(@TempDir Path directory) {
    fixture = new GroupFixture(directory, GroupLimits.DEFAULT);
    fixture.propose(new Command.AssignShards(QUIET, 0, 0, EPOCH, true));
    fixture.write(put(0, "large", "v".repeat(LARGE)));
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private static WorkReport report(GroupFixture.Answers<?> answers) {
    return ((Reply.Results<?>) answers.reply()).work();
  }

  private static Operation append(int tenantId) {
    return new Operation.Transact(
        tenantId,
        0,
        EPOCH,
        new Txn(List.of(), List.of(new TxnStep.Append(utf8("large"), utf8("line"))), List.of()));
  }

  @Test
  void anAppendCostsItsWholeValueAndRaisesOnlyItsOwnEstimate() {
    WorkReport report = report(fixture.submit(append(TENANT), append(QUIET)));
    assertThat(report.isShared()).isTrue();
    assertThat(report.work()[0]).isGreaterThan(2L * LARGE);
    assertThat(report.work()[1]).isLessThan(8L * Work.OPERATION);
    WorkEstimates estimates = fixture.group.work().estimates();
    assertThat(estimates.of(append(TENANT))).isEqualTo(report.work()[0]);
    assertThat(estimates.of(append(QUIET))).isLessThan(8L * Work.OPERATION);
    assertThat(estimates.of(put(0, "a", "1"))).isLessThan(4L * Work.OPERATION);
    var rates = fixture.group.load().rates();
    assertThat(rates.get(TENANT).work()).isGreaterThan(3.0 * LARGE / 31);
  }

  @Test
  void aComparisonCostsTheKeysOfItsRange() {
    fixture.write(
        IntStream.range(0, 500).mapToObj(i -> put(0, "k" + i, "")).toArray(Operation[]::new));
    Compare count =
        new Compare.OfKeys(utf8("k"), utf8("l"), Compare.Sum.COUNT, Compare.Relation.EQUAL, 0);
    WorkReport report =
        report(
            fixture.submit(
                new Operation.TransactShards(
                    TENANT, 0, EPOCH, 4, new Txn(List.of(count), List.of(), List.of()))));
    assertThat(report.isShared()).isFalse();
    assertThat(report.work()[0]).isGreaterThan(500L * Work.VISITED_ROW);
  }

  @Test
  void aReplyThatCannotBeDeliveredFreesItsTurn() {
    GroupWork work = fixture.group.work();
    List<ReadOperation> large = List.of(GroupFixture.get(0, "large"));
    fixture.read(false, large.get(0)).results();
    work.contention().saw(QUIET, Work.TURN * 2L, fixture.group.clock().nanoTime());
    var absent = Reply.<ReadResult>of(new ReadResult.Refused(ErrorCode.NOT_FOUND, ""));

    // More than the window of any machine.
    for (int i = 0; i < Runtime.getRuntime().availableProcessors() + 1; i++) {
      List<Consumer<Reply<ReadResult>>> started = new ArrayList<>();
      work.admit(
          large,
          1_000,
          true,
          (estimate, done) -> started.add(done),
          reply -> {
            throw new OutOfMemoryError("direct buffer");
          });
      assertThat(started).as("read %s has started", i).hasSize(1);
      assertThatThrownBy(() -> started.get(0).accept(absent)).isInstanceOf(OutOfMemoryError.class);
    }
  }

  @Test
  void aDistantQuorumAdmitsNoMoreStaleReads() {
    ReadOperation read = GroupFixture.get(0, "large");
    fixture.read(true, read).results();
    fixture.write(append(QUIET));
    fixture.replica.quorumTripNanos = 80_000_000;
    List<Runnable> started = new ArrayList<>();
    fixture.readExecutor = started::add;
    int window = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    for (int i = 0; i < 4 * window; i++) {
      fixture.group.read(new ReadFrames.Request("g1", true, List.of(read)), 1_000, reply -> {});
    }

    assertThat(started).hasSize(window);
    fixture.monotonicMs.addAndGet(1_000); // Ends the sweeps of the queued reads.
  }

  @Test
  void smallReadsWaitBehindTheirTenantsListsNeitherForATurnNorForAThread() {
    fixture.write(append(QUIET));
    List<Runnable> threads = new ArrayList<>();
    fixture.readExecutor = new FairReads(threads::add, 1_000);
    ReadOperation list = scan(0, 500, false);
    fixture.group.work().estimates().correct(list, Work.TURN / 2);
    for (int i = 0; i < 100; i++) {
      fixture.group.read(new ReadFrames.Request("g1", true, List.of(list)), 1_000, reply -> {});
    }
    List<Reply<ReadResult>> replies = new ArrayList<>();

    for (ReadOperation small :
        List.of(
            GroupFixture.get(0, "absent"),
            new ReadOperation.Lease(TENANT, 0, EPOCH, 77, 10, LeaseKey.FIRST))) {
      fixture.group.work().estimates().correct(small, Work.OPERATION);
      fixture.group.read(new ReadFrames.Request("g1", true, List.of(small)), 1_000, replies::add);
    }
    assertThat(replies).as("the get needs no thread").hasSize(1);
    threads.get(0).run();

    assertThat(replies).hasSize(2).allMatch(Reply.Results.class::isInstance);
    fixture.monotonicMs.addAndGet(1_000); // Ends the sweeps of the queued reads.
  }

  @Test
  void aValueCostsItsBytesEvenIfItIsNotReturned() {
    var head = new ReadOperation.Get(TENANT, 0, EPOCH, 0, true, utf8("large"));
    long[] work = report(fixture.read(false, head, GroupFixture.get(0, "large"))).work();
    assertThat(work[0]).isGreaterThan(LARGE).isEqualTo(work[1]);
  }

  @Test
  void aReadOfThePastCostsTheLaterKeysThatItSkips() {
    long past = fixture.machine.position().revision();
    fixture.write(
        IntStream.range(0, 500).mapToObj(i -> put(0, "k" + i, "")).toArray(Operation[]::new));
    var count = new ReadOperation.Count(TENANT, 0, EPOCH, past, utf8("k"), utf8("l"));

    assertThat(
            Arrays.stream(
                report(fixture.read(false, scan(past, 1, false), scan(past, 1, true), count))
                    .work()))
        .allSatisfy(work -> assertThat(work).isGreaterThan(500L * Work.VISITED_ROW));
    assertThat(report(fixture.read(false, scan(0, 1, false))).work()[0])
        .isLessThan(4L * Work.OPERATION);
  }

  @Test
  void aPreviewCostsTheKeysThatDoNotDiffer() {
    fixture.write(
        IntStream.range(0, 500).mapToObj(i -> put(0, "k" + i, "")).toArray(Operation[]::new));
    var preview =
        new ReadOperation.KeptDifferences(
            scan(0, 10, false),
            Long.MAX_VALUE,
            VersionRules.NONE,
            new LostVersions(List.of()),
            false);

    assertThat(report(fixture.read(false, preview)).work()[0])
        .isGreaterThan(500L * Work.VISITED_ROW);
  }

  private static ReadOperation.Scan scan(long revision, int limit, boolean reverse) {
    return new ReadOperation.Scan(
        TENANT,
        new int[] {0},
        EPOCH,
        revision,
        utf8("k"),
        utf8("l"),
        limit,
        1 << 20,
        true,
        reverse);
  }

  @Test
  void costlyWritesWaitOutsideTheLogAndAreRejectedInTime() {
    fixture.write(append(TENANT), append(QUIET));
    Hold hold = fixture.group.holdProposals();
    var first = submitPatiently(append(TENANT));
    var second = submitPatiently(append(TENANT));
    var light = submitPatiently(append(QUIET));
    assertThat(fixture.group.queuedOperations()).isEqualTo(2);
    fixture.monotonicMs.addAndGet(1_000);
    assertThat(second.failure().code()).isEqualTo(ErrorCode.OVERLOADED);
    hold.release();
    assertThat(first.results()).hasSize(1);
    assertThat(light.results()).hasSize(1);
  }

  @Test
  void stepsOfAnExpiryShrinkToOneTurnAndGrowGradually() {
    assertThat(Expirer.nextStep(16, 16L << 20)).isEqualTo(1);
    assertThat(Expirer.nextStep(16, 16L << 10)).isEqualTo(32);
    assertThat(Expirer.nextStep(128, 0)).isEqualTo(Limits.MAX_EXPIRE_STEP);
  }

  private GroupFixture.Answers<Outcome> submitPatiently(Operation write) {
    GroupFixture.Answers<Outcome> answers = new GroupFixture.Answers<>();
    fixture.group.write(List.of(GroupFixture.bytes(write)), 1_000, answers::accept);
    return answers;
  }
}
