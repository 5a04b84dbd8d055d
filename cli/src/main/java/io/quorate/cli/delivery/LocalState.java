package io.quorate.cli.delivery;

import io.quorate.cli.prefix.FailureText;
import io.quorate.cli.prefix.RetryTimer;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The state that an instance runs, and its trials of others. It never waits for the cluster. For
 * one thread.
 */
final class LocalState {
  static final String STOPPED = "it was stopped during its turn";
  private static final int MAX_PROBLEM_LENGTH = 500;
  private static final String UNCHECKED = "it has not passed its check yet";

  private final DeliveryTarget target;
  private final HealthProbe probe;
  private final Consumer<String> log;
  private final RetryTimer repairs = new RetryTimer();
  private Optional<PrefixState> running = Optional.empty();

  /** The state before the last change, until all instances have taken that change. */
  private Optional<PrefixState> previous = Optional.empty();

  private boolean isApplied;
  private boolean hasWarned;
  private long appliedNanos;
  private String problem = "it waits for a state to start with";

  LocalState(DeliveryTarget target, StageOptions options, Consumer<String> log) {
    this.target = target;
    this.log = log;
    probe = new HealthProbe(options, target);
  }

  /** Empty before the start. */
  String digest() {
    return running.map(PrefixState::digest).orElse("");
  }

  InstanceReport report(String name) {
    return new InstanceReport(DeliveryRecord.FORMAT, name, digest(), shortened(problem));
  }

  /** What an earlier process has left, if this one has not started yet. */
  Optional<PrefixState> leftState() throws IOException {
    return running.isPresent()
        ? Optional.empty()
        : Optional.of(target.leftValues()).filter(values -> !values.isEmpty()).map(PrefixState::of);
  }

  /** Whether the program has had its time to pass, and has not. */
  boolean isBroken() {
    return !problem.isEmpty()
        && (!isApplied
            || probe.options().timeout.minusNanos(System.nanoTime() - appliedNanos).isNegative());
  }

  boolean canGoBack() {
    return previous.isPresent();
  }

  void goBack() throws InterruptedException {
    running = previous;
    returnToLastState();
  }

  void settle() {
    previous = Optional.empty();
  }

  /** Starts with a state that needs no turn. */
  void start(PrefixState state) throws InterruptedException {
    running = Optional.of(state);
    applyRunning();
  }

  /**
   * Tries a state, and returns to the last one if it fails. Returns the failure, or an empty text.
   */
  String attempt(PrefixState state, Optional<PrefixState> left) throws InterruptedException {
    String failure = apply(state);
    if (failure.isEmpty()) {
      failure = probe.awaitHealthy();
    }
    if (failure.isEmpty()) {
      previous = running;
      running = Optional.of(state);
      isApplied = true;
      problem = "";
      log.accept("the change has passed its check");
    } else if (target.isStopping() && target.exitCode().isPresent()) {
      return STOPPED;
    } else {
      log.accept("warning: the change has failed: " + failure);
      running = running.or(() -> left.filter(files -> !files.digest().equals(state.digest())));
      returnToLastState();
    }
    return shortened(failure);
  }

  private void returnToLastState() throws InterruptedException {
    if (running.isEmpty()) {
      target.abandon();
      return;
    }
    log.accept("returning to the last good state");
    applyRunning();
    if (isApplied) {
      note(probe.awaitHealthy());
    }
  }

  /** Repeats a failed start or check, when that is due. */
  void repair() throws InterruptedException {
    if (running.isEmpty() || problem.isEmpty() || !repairs.isDue()) {
      return;
    }
    if (isApplied) {
      String found = probe.once();
      problem = found.isEmpty() ? probe.awaitHealthy() : found;
      if (isBroken() && !hasWarned) {
        note(problem);
      }
      repairs.pause();
    } else {
      applyRunning();
    }
  }

  private void applyRunning() throws InterruptedException {
    String failure = apply(running.orElseThrow());
    isApplied = failure.isEmpty();
    appliedNanos = System.nanoTime();
    settle();
    if (isApplied) {
      problem = UNCHECKED;
      hasWarned = false;
      repairs.reset();
    } else {
      note(failure);
      repairs.backOff();
    }
  }

  private void note(String found) {
    problem = found;
    if (!found.isEmpty()) {
      hasWarned = true;
      log.accept("warning: " + found);
    }
  }

  private String apply(PrefixState state) throws InterruptedException {
    return FailureText.of(() -> target.apply(state.values())).orElse("");
  }

  private static String shortened(String text) {
    return text.codePoints()
        .limit(MAX_PROBLEM_LENGTH)
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }
}
