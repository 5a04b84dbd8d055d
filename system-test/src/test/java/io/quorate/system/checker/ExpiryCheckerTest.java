package io.quorate.system.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.expiry.ExpiryRecorder;
import io.quorate.system.workload.expiry.LeaseLifetime;
import io.quorate.system.workload.history.Action;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Small valid and invalid histories. The times of calls and returns are in seconds. */
final class ExpiryCheckerTest {
  private static final long SECOND = 1_000_000_000;

  private final ExpiryRecorder recorder =
      new ExpiryRecorder(new LoadKeys("run", Map.of("a", "g1")));
  private final String key = recorder.shared("a", 0);
  private long revision;

  private void op(double called, double returned, Action action, Result result) {
    recorder
        .operations()
        .add(
            new Operation(
                1, key, action, (long) (called * SECOND), (long) (returned * SECOND), result));
  }

  private void put(double at, String value, long ttlSeconds, String lease) {
    Action action = new Action.PutEnding(value, ttlSeconds * 1_000, lease);
    op(at, at + 0.1, action, new Result.Written(++revision, true));
  }

  private void found(double at, String value) {
    op(at, at + 0.1, new Action.Read(), new Result.Found(value, revision));
  }

  private void absent(double at) {
    op(at, at + 0.1, new Action.Read(), new Result.Absent());
  }

  private void accepts() {
    assertThat(ExpiryChecker.failures(recorder)).isEmpty();
    assertThat(ExpiryChecker.contradictions(recorder, name -> "g1")).isEmpty();
  }

  private void refuses() {
    assertThat(ExpiryChecker.failures(recorder))
        .singleElement()
        .isInstanceOf(Verdict.Violation.class);
  }

  @Test
  void aKeyMayEndWhenItsTimeIsOverAndLater() {
    put(1, "v", 2, "");
    found(2.5, "v");
    found(9, "v");
    absent(12);
    accepts();
  }

  @Test
  void aReadThatWasCalledEarlyMaySeeAnEndThatComesDuringIt() {
    put(1, "v", 2, "");
    op(2.5, 3.5, new Action.Read(), new Result.Absent());
    accepts();
  }

  @Test
  void anEarlyEndIsFound() {
    put(1, "v", 2, "");
    absent(2.8);
    refuses();
  }

  @Test
  void anEndThatIsTakenBackIsFound() {
    put(1, "v", 2, "");
    absent(4);
    found(5, "v");
    refuses();
  }

  @Test
  void aPutWithoutAnEndStays() {
    put(1, "v", 1, "");
    op(1.5, 1.6, new Action.Put("w"), new Result.Written(++revision, false));
    absent(9);
    refuses();
  }

  @Test
  void aLaterTimeIsAWholeTimeAnew() {
    put(1, "v", 2, "");
    op(2, 2.1, new Action.PutEnding("w", 2_000, ""), new Result.Written(++revision, false));
    absent(3.5);
    refuses();
  }

  @Test
  void whatMayNotHaveBeenWrittenMayEnd() {
    put(1, "v", 5, "");
    op(2, 2.1, new Action.PutEnding("w", 1_000, ""), new Result.Unknown("504"));
    absent(3.5);
    accepts();
  }

  @Test
  void aClientsDeleteIsStillOne() {
    put(1, "v", 5, "");
    op(2, 2.1, new Action.Delete(), new Result.Deleted());
    absent(3);
    accepts();
    op(3.2, 3.3, new Action.Delete(), new Result.Deleted());
    refuses();
  }

  @Test
  void aKeepAliveGivesTheWholeTimeAnew() {
    LeaseLifetime granted = LeaseLifetime.granted("7", 2_000, 0);
    recorder.know(granted.kept(3 * SECOND));
    put(1, "v", 0, "7");
    absent(5.1);
    accepts();
    recorder.know(granted.kept(4 * SECOND));
    refuses();
  }

  @Test
  void aRevocationEndsALeaseAtOnceAndForGood() {
    LeaseLifetime granted = LeaseLifetime.granted("7", 60_000, 0);
    recorder.know(granted.revoked(3 * SECOND, 4 * SECOND));
    put(1, "v", 0, "7");
    found(3.1, "v");
    found(3.9, "v");
    accepts();
    found(4.1, "v");
    assertThat(ExpiryChecker.contradictions(recorder, name -> "g1"))
        .singleElement()
        .asString()
        .contains("its lease was gone");
  }

  @Test
  void aKeyGoesBeforeItsLeaseIsRevokedOnlyInAWrongHistory() {
    recorder.know(LeaseLifetime.granted("7", 60_000, 0).revoked(3 * SECOND, 4 * SECOND));
    put(1, "v", 0, "7");
    absent(2);
    refuses();
  }

  @Test
  void whicheverEndComesFirst() {
    recorder.know(LeaseLifetime.granted("7", 60_000, 0));
    put(1, "v", 2, "7");
    absent(3.5);
    accepts();
  }

  @Test
  void aLeaseThatIsGoneTakesNoKeys() {
    recorder.know(LeaseLifetime.granted("7", 60_000, 0).revoked(3 * SECOND, 4 * SECOND));
    put(5, "v", 0, "7");
    List<String> found = new ArrayList<>(ExpiryChecker.contradictions(recorder, name -> "g1"));
    assertThat(found).singleElement().asString().contains("its lease was gone");
  }
}
