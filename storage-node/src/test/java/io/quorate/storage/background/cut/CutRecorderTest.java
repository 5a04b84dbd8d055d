package io.quorate.storage.background.cut;

import static io.quorate.storage.background.cut.CutFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.internal.v1.CutRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.Await;
import io.quorate.storage.data.command.Command;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CutRecorderTest {
  private static final long START_MS = 1_000_000;
  private static final byte[] KEY = CatalogKeys.bytes(CatalogKeys.CUT);

  private CutRecorder recorder;
  @TempDir Path directory;
  private CutFixture fixture;

  @AfterEach
  void close() {
    fixture.close();
  }

  @BeforeEach
  void recordTheFirstCut() throws InvalidProtocolBufferException {
    fixture = new CutFixture(directory);
    recorder = newRecorder(START_MS);
    assertThat(tickAt(0).getPreviousUntilMs()).isZero();
  }

  private CutRecorder newRecorder(long startedAtMs) {
    return new CutRecorder(
        fixture.cuts,
        fixture.feed,
        fixture.hostedBy("n1"),
        () -> true,
        Runnable::run,
        () -> fixture.clockMs.get() - startedAtMs);
  }

  /** Replaces the recorder by that of a node which has been running for so long. */
  private void changeLeaderAt(long offsetMs, long uptimeMs) {
    fixture.clockMs.set(START_MS + offsetMs);
    recorder = newRecorder(START_MS + offsetMs - uptimeMs);
  }

  /** Returns the stored record after a tick. */
  private CutRecord tickAt(long offsetMs) throws InvalidProtocolBufferException {
    fixture.clockMs.set(START_MS + offsetMs);
    fixture.calls.clear();
    await(recorder.tick());
    return CutRecords.decode(
        fixture.group("meta").readOwnLocally(keys -> keys.get(KEY)).orElseThrow().value());
  }

  @Test
  void anIdleClusterNeedsOneRoundPerCutAndOneRecordInTenSeconds() throws Exception {
    tickAt(500);
    assertThat(tickAt(9_999).getCut().getAtMs()).isEqualTo(START_MS);
    assertThat(fixture.calls).containsExactlyInAnyOrder("confirm n1", "confirm n2");

    CutRecord record = tickAt(10_000);

    assertThat(record.getCut().getGroupsMap()).containsOnlyKeys("g1", "g2", "g3");
    assertThat(record.getCut().getAtMs()).isEqualTo(START_MS + 10_000);
    assertThat(record.getPreviousUntilMs()).isEqualTo(START_MS + 10_000);
  }

  @Test
  void aChangeIsRecordedWithTheLastTimeAtWhichItWasAbsent() throws Exception {
    tickAt(500);
    await(fixture.put("g2", 1));

    CutRecord record = tickAt(1_000);

    assertThat(record.getCut().getGroupsOrThrow("g2").getRevision()).isEqualTo(3);
    assertThat(record.getPreviousUntilMs()).isEqualTo(START_MS + 500);
  }

  @Test
  void aTenantThatWritesDuringACutIsTheOnlyOneExcluded() throws Exception {
    fixture.beforeNextConfirm(() -> await(fixture.put("g2", 2)));

    CutRecord record = tickAt(400);

    assertThat(record.getCut().getGroupsMap()).containsOnlyKeys("g1", "g2", "g3");
    assertThat(record.getCut().getExcludedTenantsList()).containsExactly(2);
    assertThat(record.getBusyTenantsList()).containsExactly(2);
    assertThat(record.getBusyGroupsList()).containsExactly("g2");
  }

  @Test
  void duringAnUpgradeItsGroupIsLeftOutInstead() throws Exception {
    fixture.activate(FormatLevel.LONG_RUNNING);
    fixture.beforeNextConfirm(() -> await(fixture.put("g2", 2)));

    assertThat(tickAt(400).getCut().getGroupsMap()).containsOnlyKeys("g1", "g3");
    assertThat(tickAt(800).getCut().getGroupsMap()).containsOnlyKeys("g1", "g2", "g3");
    assertThat(fixture.calls).contains("hold n2");
  }

  @Test
  void cutsHoldWritesFromAnExclusionUntilTheWritesEnd() throws Exception {
    fixture.beforeNextConfirm(() -> await(fixture.put("g2", 2)));
    tickAt(400);
    assertThat(fixture.calls).doesNotContain("hold n2");

    assertThat(tickAt(800).getCut().getExcludedTenantsList()).isEmpty();
    assertThat(fixture.calls).contains("hold n2");

    tickAt(1_200);
    tickAt(1_600);
    assertThat(fixture.calls).doesNotContain("hold n2");
  }

  @ParameterizedTest
  @CsvSource({"300, true, true", "300, false, false", "20, true, false"})
  void onlyHoldsOverASlowLinkNeedExtraCuts(int roundMs, boolean isBusy, boolean expected)
      throws Exception {
    fixture.beforeNextConfirm(() -> {
      fixture.measuredMs.addAndGet(roundMs);
      if (isBusy) {
        await(fixture.put("g2", 2));
      }
    });
    tickAt(400);
    CompletableFuture<Boolean> mayConfirm = new CompletableFuture<>();
    fixture.beforeNextConfirm(() -> await(mayConfirm));

    CompletionStage<?> cut = recorder.tick();
    boolean isNeeded = recorder.needsExtraTick();
    mayConfirm.complete(true);
    await(cut);

    assertThat(isNeeded).isEqualTo(expected);
  }

  @Test
  void theCutBeforeALongIntervalRemainsTheStateOfTheTenantsThatDidNotWrite() throws Exception {
    await(fixture.put("g2", 2));

    CutRecord record = tickAt(5_000);

    assertThat(CutRecords.previousUntilMs(record, 1)).isEqualTo(START_MS + 5_000);
    assertThat(CutRecords.previousUntilMs(record, 2)).isEqualTo(START_MS);
    assertThat(CutRecords.previousUntilMs(record, 0)).isEqualTo(START_MS);
  }

  @Test
  void nothingIsKnownAboutTheChangesOfAGroupThatIsLeftOut() throws Exception {
    await(fixture.put("g2", 1));
    fixture.replica("g2").leader = false;

    assertThat(CutRecords.previousUntilMs(tickAt(5_000), 1)).isEqualTo(START_MS);
  }

  @Test
  void aCutBeginsWhileTheOneBeforeItWaitsForItsConfirmation() throws Exception {
    CompletableFuture<Boolean> hasArrived = new CompletableFuture<>();
    CompletableFuture<Boolean> mayConfirm = new CompletableFuture<>();
    fixture.beforeNextConfirm(() -> {
      hasArrived.complete(true);
      await(mayConfirm);
    });
    await(fixture.put("g1", 1));
    fixture.clockMs.set(START_MS + 400);
    recorder.tick();
    await(hasArrived);
    await(fixture.put("g1", 1));
    fixture.clockMs.set(START_MS + 800);

    CompletionStage<?> second = recorder.tick();
    mayConfirm.complete(true);
    await(second);

    CutRecord record = tickAt(900);
    assertThat(record.getCut().getAtMs()).isEqualTo(START_MS + 800);
    assertThat(record.getPreviousUntilMs()).isEqualTo(START_MS + 400);
  }

  @Test
  void aChangeOfAUserIsRecordedButOneOfASessionIsNot() throws Exception {
    write(CatalogKeys.session(2, "ada", "1"), new byte[0]);
    assertThat(tickAt(500).getCut().getAtMs()).isEqualTo(START_MS);

    write(CatalogKeys.user(2, "ada"), new byte[0]);
    long revision = fixture.revision("meta");
    CutRecord record = tickAt(1_000);

    assertThat(record.getCatalog().getPoint().getRevision()).isEqualTo(revision);
    assertThat(record.getPreviousUntilMs()).isEqualTo(START_MS + 500);
  }

  @Test
  void aRecordNamesWhatAClusterRestoreWouldLack() throws Exception {
    JobRecord.Builder job = JobRecord.newBuilder();
    job.getBackupBuilder().setRestore(true).getTenantBuilder().setTenantId(9);
    write(CatalogKeys.runningJob(1), job.build().toByteArray());
    assertThat(tickAt(500).getCatalog().getRestoringTenantsList()).containsExactly(9);

    write(CatalogKeys.group("g4"), new byte[0]);
    assertThat(tickAt(1_000).getIsPartial()).isTrue();
  }

  private void write(String name, byte[] record) {
    Command.Mutation put = new Command.Mutation(CatalogKeys.bytes(name), false, record);
    await(fixture.group("meta").propose(new Command.CatalogUpdate(List.of(), List.of(put))));
  }

  @Test
  void recordSoonForcesOneRecord() throws Exception {
    recorder.recordSoon();

    assertThat(tickAt(500).getCut().getAtMs()).isEqualTo(START_MS + 500);
    assertThat(tickAt(1_000).getCut().getAtMs()).isEqualTo(START_MS + 500);
  }

  @Test
  void aRecorderSaysNothingAboutTheRecordOfAnother() throws Exception {
    await(newRecorder(START_MS).tick());

    CutRecord record = tickAt(500);

    assertThat(record.getCut().getAtMs()).isEqualTo(START_MS + 500);
    assertThat(record.getPreviousUntilMs()).isZero();
  }

  @Test
  void aTransferKeepsTheIdleTimeBeforeItEvenIfAWriteFollows() throws Exception {
    fixture.clockMs.set(START_MS + 8_000);
    await(recorder.recordBeforeTransfer());
    tickAt(8_400);
    changeLeaderAt(8_500, 60_000);
    await(fixture.put("g2", 2));

    CutRecord record = tickAt(8_600);

    assertThat(CutRecords.previousUntilMs(record, 2)).isEqualTo(START_MS + 8_400);
    assertThat(CutRecords.previousUntilMs(record, 1)).isEqualTo(START_MS + 8_600);
  }

  @Test
  void aNewLeaderHoldsWritesAtOnceIfItsPredecessorSawThem() throws Exception {
    await(fixture.put("g2", 2));
    tickAt(400);
    changeLeaderAt(500, 60_000);
    fixture.calls.clear();

    await(recorder.tick());

    Await.until(() -> fixture.calls.contains("hold n2"));
  }

  @ParameterizedTest
  @CsvSource({"3000, 2000", "60000, 100000"})
  void aNewLeaderDoesNotContinueARecordThatIsOldOrFromBeforeItsStart(long atMs, long uptimeMs)
      throws Exception {
    changeLeaderAt(atMs, uptimeMs);

    CutRecord record = tickAt(atMs);

    assertThat(record.getCut().getAtMs()).isEqualTo(START_MS + atMs);
    assertThat(record.getPreviousUntilMs()).isZero();
  }

  @Test
  void groupsWithoutALeaderOrAReplyAreLeftOutUntilTheyReturn() throws Exception {
    fixture.paused = "n2";
    fixture.replica("g3").leader = false;
    assertThat(tickAt(500).getCut().getGroupsMap()).containsOnlyKeys("g1");

    fixture.paused = "";
    fixture.replica("g3").leader = true;
    assertThat(tickAt(1_000).getCut().getGroupsMap()).containsOnlyKeys("g1", "g2", "g3");
  }

  @Test
  void recordsDoNotCountAsChangesOfTheCatalog() throws Exception {
    long before = fixture.revision("meta");
    tickAt(10_000);
    byte[] other = CatalogKeys.bytes(CatalogKeys.CLUSTER);

    assertThat(hasChangedBesides(KEY, before)).isFalse();
    assertThat(hasChangedBesides(other, before)).isTrue();
  }

  private boolean hasChangedBesides(byte[] key, long after) {
    return fixture.group("meta").readOwnLocally(keys -> keys.mayHaveChangedBesides(key, after));
  }
}
