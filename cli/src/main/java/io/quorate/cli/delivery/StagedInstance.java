package io.quorate.cli.delivery;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.delivery.DeliveryRecord.Turn;
import io.quorate.cli.prefix.FailureText;
import io.quorate.cli.prefix.FollowOptions;
import io.quorate.cli.prefix.FollowedPrefix;
import io.quorate.cli.prefix.RetryTimer;
import io.quorate.cli.prefix.StateSource;
import io.quorate.client.QuorateClient;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * An instance that takes changes in turn. Each step derives one action from the delivery's keys, so
 * a request that fails or has an unknown outcome needs no handling of its own, except for a {@link
 * TurnResult}. For one thread.
 */
public final class StagedInstance {
  private final String id = UUID.randomUUID().toString();
  private final String name;
  private final int maxParallel;
  private final DeliveryTarget target;
  private final DeliveryBoard board;
  private final LocalState local;
  private final Consumer<String> log;
  private final RetryTimer requests = new RetryTimer();
  private final RetryTimer searches = new RetryTimer();
  private final RetryTimer historyReads = new RetryTimer();
  private Optional<PrefixState> wanted = Optional.empty();
  private Optional<TurnResult> unreported = Optional.empty();
  private String lastWarning = "";

  private StagedInstance(
      StageOptions options, DeliveryTarget target, DeliveryBoard board, Consumer<String> log)
      throws IOException {
    this.target = target;
    this.board = board;
    this.log = log;
    name = options.name();
    maxParallel = options.maxParallel;
    local = new LocalState(target, options, log);
  }

  /** Follows the prefix until the program exits, and returns its exit code. */
  public static int run(
      FollowOptions follow,
      StageOptions options,
      Supplier<QuorateClient> clients,
      DeliveryTarget target,
      Consumer<String> log)
      throws IOException, InterruptedException {
    try (FollowedPrefix states = new FollowedPrefix(follow, clients, log);
        DeliveryBoard board = new DeliveryBoard(follow, clients, log)) {
      StagedInstance instance = new StagedInstance(options, target, board, log);
      try {
        return instance.follow(states);
      } finally {
        instance.leave();
      }
    }
  }

  private int follow(StateSource states) throws InterruptedException {
    if (board.view().record().equals(DeliveryRecord.EMPTY)) {
      target.checkFirstState(states);
    }
    read(states);
    while (true) {
      OptionalInt exit = target.exitCode();
      if (exit.isPresent() && !haltsForExit(exit.getAsInt())) {
        return exit.getAsInt();
      }
      if (states.awaitChange()) {
        read(states);
      }
      if (board.poll() && requests.isDue()) {
        tryStep();
      }
      if (!target.isStopping()) {
        local.repair();
      }
    }
  }

  /**
   * A program that has passed, but exits while others still have to take the change, has failed
   * after all.
   */
  private boolean haltsForExit(int code) throws InterruptedException {
    String state = local.digest();
    if (target.isStopping() || !local.canGoBack()) {
      return false;
    }
    String failure = "the command has exited with code " + code + " after its check";
    log.accept("warning: the change has failed: " + failure);
    unreported = Optional.of(TurnResult.afterCheck(new Turn(id, name, state, failure)));
    // Without a turn, nothing but this report holds back the others.
    try {
      reportResult();
    } catch (QuorateException | CliException e) {
      warn("can't halt the change yet: " + e.getMessage());
    }
    local.goBack();
    return true;
  }

  private void read(StateSource states) throws InterruptedException {
    wanted = Optional.empty();
    lastWarning = "";
    searches.reset();
    historyReads.reset();
    FailureText.of(() -> wanted = Optional.of(PrefixState.of(states.latest())))
        .ifPresent(this::warn);
  }

  private void tryStep() throws InterruptedException {
    Optional<String> failure;
    try {
      failure = FailureText.of(this::step);
    } catch (QuorateException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException("during a request: " + e);
      } else if (local.digest().isEmpty() && ExitCode.of(e.code()) == ExitCode.NOT_ALLOWED) {
        throw board.keys.explained(e);
      }
      failure = Optional.of(e.detail());
    }
    failure.ifPresent(reason -> {
      warn("can't take part in the delivery, retrying: " + reason);
      requests.pause();
    });
  }

  private void step() throws IOException, InterruptedException {
    if (target.isStopping()) {
      resign();
      return;
    }
    board.publish(id, local.report(name));
    reportResult();
    DeliveryView view = board.view();
    if (view.hasDelivered(local.digest())) {
      local.settle();
    }
    if (view.record().openTurnOf(id).isPresent()) {
      useTurn();
    } else if (wanted.isPresent()) {
      if (local.digest().isEmpty()) {
        start(view, wanted.get());
      } else if (local.isBroken()
          && view.isKnownGood(wanted.get().digest())
          && !local.digest().equals(wanted.get().digest())) {
        // Its failure would say nothing about these values, and must not halt an undo.
        local.start(wanted.get());
      }
      advance(view, wanted.get().digest());
    }
  }

  private void start(DeliveryView view, PrefixState state)
      throws IOException, InterruptedException {
    if (!searches.isDue()) {
      return;
    }
    List<String> good = view.goodStatesBefore(state.digest());
    Optional<PrefixState> found = local.leftState().filter(left -> good.contains(left.digest()));
    searches.pause();
    if (found.isEmpty() && view.needsNoTurn(state.digest())) {
      local.start(state);
      return;
    } else if (found.isEmpty() && !view.haltsOf(state.digest()).isEmpty() && historyReads.isDue()) {
      historyReads.backOff();
      PrefixHistory history = history();
      found = history.find(history.current(), good).map(PrefixHistory.Earlier::state);
      if (found.isEmpty()) {
        log.accept(
            "warning: the cluster no longer has a good state, so this instance waits until the halted change is corrected");
      }
    }
    if (found.isPresent()) {
      log.accept("starting with the last good state");
      local.start(found.get());
    }
  }

  private void advance(DeliveryView view, String state) {
    List<Turn> halts = view.haltsOf(state);
    DeliveryRecord next = view.withoutOldHalts(state);
    if (!halts.isEmpty()) {
      warn(DeliveryText.halt(halts.get(0)));
    } else if (local.report(name).serves(state)) {
      next = next.withPassed(state);
    }
    if (!next.equals(view.record())) {
      // An instance that lags must not remove the halt of a later state.
      if (history().current().digest().equals(state)) {
        board.replace(view.record(), next);
      } else {
        requests.pause();
      }
    } else if (!local.digest().equals(state) && view.mayTry(id, state, maxParallel)) {
      board.replace(view.record(), next.with(new Turn(id, name, state, "")));
    }
  }

  private void useTurn() throws IOException, InterruptedException {
    Optional<Turn> open = board.read().openTurnOf(id);
    if (open.isEmpty()) {
      return;
    }
    Turn turn = open.get();
    PrefixState current = history().current();
    if (current.digest().equals(turn.state())) {
      log.accept("taking a change");
      lastWarning = "";
      // The values may be the reason for a stop during the attempt.
      Optional<PrefixState> left = local.leftState();
      unreported = Optional.of(TurnResult.of(turn.failed(LocalState.STOPPED)));
      unreported = Optional.of(TurnResult.of(turn.failed(local.attempt(current, left))));
    } else {
      board.update(record -> record.without(turn::equals));
      requests.pause();
    }
  }

  private void reportResult() {
    try {
      unreported.ifPresent(result -> board.update(result::applyTo));
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.OUTCOME_UNKNOWN) {
        unreported = unreported.map(TurnResult::afterUnknownOutcome);
      }
      throw e;
    }
    unreported = Optional.empty();
  }

  /** A program can drain for a long time, during which the others must not wait for it. */
  private void resign() {
    reportResult();
    if (board.isListed()) {
      board.update(record -> record.without(turn -> turn.isOpenFor(id)));
      board.withdraw();
    }
  }

  private void leave() {
    try {
      resign();
    } catch (QuorateException | CliException e) {
      warn("this instance may stay listed until its lease expires: " + e.getMessage());
    }
  }

  private PrefixHistory history() {
    return new PrefixHistory(board.client(), board.keys.prefix());
  }

  private void warn(String text) {
    if (!text.equals(lastWarning)) {
      lastWarning = text;
      log.accept("warning: " + text);
    }
  }
}
