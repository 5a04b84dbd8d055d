package io.quorate.system.fault.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.fault.recovery.RecoveryJudge.Listed;
import io.quorate.system.fault.recovery.RecoveryJudge.Success;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The judge accepts right results and rejects each kind of wrong one. */
final class RecoveryJudgeTest {
  private static final Map<String, String> A = Map.of("a", "1");
  private static final Map<String, String> A_AND_B = Map.of("a", "1", "b", "2");
  private static final Map<String, String> B = Map.of("b", "2");

  private final TenantHistory history = new TenantHistory();
  private final RecoveryJudge judge = new RecoveryJudge(history);

  @BeforeEach
  void writeAThenB() {
    history.write(1_000, 1_100, "a", "1");
    history.write(2_000, 2_100, "b", "2");
  }

  private Claim claim(Map<String, String> state, long ms) {
    return Claim.at("the restore", List.of(history), state, ms);
  }

  private void restored(Map<String, String> state, long ms) {
    judge.succeeded(Success.RESTORE, claim(state, ms));
  }

  private void assertRejected(String reason) {
    assertThat(judge.violations()).singleElement().asString().contains(reason);
  }

  @Test
  void aWriteInFlightMayOrMayNotBeInAState() {
    restored(A, 2_050);
    restored(A_AND_B, 2_050);
    assertThat(judge.violations()).isEmpty();
  }

  @Test
  void aStateOlderThanItsStatedTimeIsRejected() {
    restored(A, 2_110);
    assertRejected("b is null, not 2");
  }

  @Test
  void aStateNewerThanItsStatedTimeIsRejected() {
    restored(A_AND_B, 1_990);
    assertRejected("b is 2, not null");
  }

  @Test
  void aWriteWithoutItsCauseIsRejectedAtAnyTime() {
    judge.observed(new Claim("the scan", List.of(history), B, 0, 9_000, Set.of()));
    assertRejected("never had that state");
  }

  /** Transfers 5 at 3,000 ms, and returns the state with the given balances. */
  private Map<String, String> afterTransfer(String debited, String credited) {
    String from = ChainWriter.ACCOUNTS.get(0);
    String to = ChainWriter.ACCOUNTS.get(1);
    history.commit(2_200, 2_300, Map.of(from, "-1", to, "1"));
    history.commit(3_000, 3_100, Map.of(from, "-6", to, "6"));
    return Map.of("a", "1", "b", "2", from, debited, to, credited);
  }

  private void recovered(Map<String, String> state, String warning) {
    judge.recovered(A_AND_B, state, 2_500, 3_050, List.of("", warning));
  }

  @Test
  void aRestoreWithHalfATransferIsRejectedWhileThatIsInFlight() {
    restored(afterTransfer("-6", "1"), 3_050);
    assertRejected("never had that state");
  }

  @Test
  void aRecoveryWithAWholeTransferNeedsNoWarning() {
    recovered(afterTransfer("-6", "6"), "");
    assertThat(judge.violations()).isEmpty();
  }

  @Test
  void aRecoveryMayTearATransferIfItsJobNamesTheTenant() {
    recovered(
        afterTransfer("-6", "1"),
        "the recovery of g1 may have torn transactions of tenant default");
    assertThat(judge.violations()).isEmpty();
  }

  @Test
  void aRecoveryThatTearsATransferSilentlyIsRejected() {
    recovered(
        afterTransfer("-6", "1"), "the recovery of g1 may have torn transactions of tenant acme");
    assertRejected("torn a transfer without a warning");
  }

  @Test
  void aWarningDoesNotExcuseABalanceThatNeverExisted() {
    recovered(
        afterTransfer("-6", "11"),
        "the recovery of g1 may have torn transactions of tenant default");
    assertRejected("the recovered key " + ChainWriter.ACCOUNTS.get(1));
  }

  @Test
  void aDeletedKeyThatReturnsIsRejected() {
    history.write(3_000, 3_100, "a", null);
    restored(B, 3_200);
    restored(A_AND_B, 3_200);
    assertRejected("a is 1, not null");
  }

  @Test
  void aClonesStateIsRejectedAsTheOriginals() {
    TenantHistory clone = history.fork();
    clone.write(3_000, 3_100, "b", "clone");
    Map<String, String> state = Map.of("a", "1", "b", "clone");
    judge.observed(Claim.at("a listed backup", List.of(history, clone), state, 4_000));
    restored(state, 4_000);
    assertRejected("the restore is not the state");
  }

  @Test
  void aLostStateIsRightOnlyForTheTimeBeforeTheRollback() {
    history.replace(3_000, 4_000, A, Set.of());
    restored(A_AND_B, 2_500);
    restored(A_AND_B, 4_500);
    assertRejected("00:00:04.500");
  }

  @Test
  void aMixtureIsRightOnlyDuringARestoreInPlace() {
    history.replace(3_000, 4_000, Map.of("b", "old"), Set.of());
    restored(Map.of("a", "1", "b", "old"), 3_500);
    restored(Map.of("a", "1", "b", "old"), 4_500);
    assertRejected("00:00:04.500");
  }

  @Test
  void aForeignValueIsRejectedDuringARestoreInPlaceToo() {
    history.replace(3_000, 4_000, A, Set.of("a"));
    restored(Map.of("a", "any", "b", "foreign"), 3_500);
    assertRejected("b is foreign");
  }

  @Test
  void aTimeOutsideTheRequestedPeriodIsRejected() {
    judge.reached("exact", 5_000, 4_000, 5_000);
    judge.reached("early", 3_900, 4_000, 5_000);
    judge.reached("late", 5_100, 4_000, 5_000);
    assertThat(judge.violations())
        .map(text -> text.split(" ", 2)[0])
        .containsExactly("early", "late");
  }

  @Test
  void anErrorWithoutAKnownCodeIsRejected() {
    judge.rejected("typed", "archive_incomplete", "");
    judge.rejected("internal", "internal", "");
    judge.rejected("bare", "", "");
    judge.jobFailed("explained", "archive_incomplete: the archive has a gap");
    judge.jobFailed("silent", "");
    judge.jobFailed("crashed", "java.lang.NullPointerException");
    assertThat(judge.violations())
        .map(text -> text.split(" ", 2)[0])
        .containsExactly("internal", "bare", "silent", "crashed");
  }

  @Test
  void aFencingTokenThatRepeatsIsRejected() {
    judge.numbers().issued("the token", 147);
    judge.numbers().issued("another lock's token", 5);
    judge.numbers().issued("the token", 147);
    assertRejected("the token went from 147 to 147");
  }

  @Test
  void anEtagOfTwoValuesIsRejected() {
    judge.numbers().written("a", 16, "1");
    judge.numbers().read("a", 16, "restored");
    assertRejected("revision 16 of a was 1, and then restored");
  }

  @Test
  void numbersMustPassTheLostOnesOnceTheOperatorHasRaisedThem() {
    judge.numbers().written("a", 100, "1");
    judge.numbers().allowRepeats(true);
    judge.numbers().written("a", 50, "2");
    judge.numbers().allowRepeats(false);
    judge.numbers().written("a", 51, "3");
    assertRejected("went from 100 to 51");
  }

  @Test
  void aBackupIdThatRepeatsIsRejected() {
    judge.backedUp("default-1");
    judge.backedUp("default-1");
    assertRejected("issued twice");
  }

  @Test
  void aRequestedBackupThatVanishesIsRejected() {
    judge.backedUp("default-1");
    judge.listed(List.of());
    assertRejected("default-1 has vanished");
  }

  @Test
  void aListedBackupWithoutOneOfItsPartsIsRejected() {
    judge.listed(List.of(new Listed("default-1", true, claim(A, 2_500))));
    assertRejected("b is null");
  }

  @Test
  void retentionMayReplaceABackupButNotByAClones() {
    judge.listed(List.of(new Listed("first", true, claim(A, 1_500))));
    judge.listed(List.of(new Listed("second", true, claim(A_AND_B, 2_500))));
    assertThat(judge.violations()).isEmpty();

    TenantHistory clone = history.fork();
    clone.write(3_000, 3_100, "a", null);
    judge.listed(List.of(new Listed("third", true, Claim.at("", List.of(clone), B, 4_000))));
    assertRejected("deleted the last good scheduled backup");
  }

  @Test
  void aClusterThatRejectsEverythingFallsShort() {
    judge.rejected("the restore", "archive_incomplete", "");
    assertThat(judge.violations()).isEmpty();
    assertThat(judge.shortfalls()).contains("only 0 of 1 needed RESTORE_AT succeeded");
  }
}
