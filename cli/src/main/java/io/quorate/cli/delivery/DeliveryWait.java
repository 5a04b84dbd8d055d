package io.quorate.cli.delivery;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.delivery.DeliveryRecord.Turn;
import io.quorate.cli.delivery.DeliveryText.InstanceRow;
import io.quorate.cli.prefix.FollowOptions;
import io.quorate.cli.prefix.FollowedPrefix;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Shows the progress of a delivery until it has ended. It only reads. For one thread. */
public final class DeliveryWait {
  private static final Duration MAX_OUTAGE = Duration.ofMinutes(1);

  private final Shell shell;
  private final Supplier<QuorateClient> clients;
  private final FollowOptions follow;
  private final Duration timeout;
  private final String retryCommand;
  private Map<String, InstanceRow> shown = Map.of();
  private long mostServing;
  private long progressNanos;

  /**
   * After an outage, instances return one by one, so their absence means nothing until this time.
   */
  private long settledNanos = System.nanoTime();

  /** Creates the wait; {@code connection} has the options that a printed command needs. */
  public DeliveryWait(
      Shell shell,
      Supplier<QuorateClient> clients,
      String prefix,
      WaitOptions options,
      String connection) {
    this.shell = shell;
    this.clients = clients;
    timeout = options.timeout;
    follow = FollowOptions.immediate(prefix, false, null);
    retryCommand =
        "quorate kv delivery --prefix " + Shell.quoted(prefix) + " --retry --wait" + connection;
  }

  /** Fails if a change would not be delivered in stages. */
  public void requireInstances() throws InterruptedException {
    try (DeliveryBoard board = new DeliveryBoard(follow, clients, shell::say)) {
      if (board.view().instances().isEmpty()) {
        throw CliException.notFound(
            "no instance follows exactly %s with --staged, and nothing was changed; start the instances, or leave out --wait"
                .formatted(Shell.quoted(follow.folder())));
      }
    }
  }

  /** Returns once all instances serve the current values, which must be the expected ones. */
  public void await(Predicate<Map<String, byte[]>> isExpected) throws InterruptedException {
    try (FollowedPrefix states = new FollowedPrefix(follow, clients, shell::say);
        DeliveryBoard board = new DeliveryBoard(follow, clients, shell::say)) {
      PrefixState state = PrefixState.of(states.latest());
      boolean isReplaced = !isExpected.test(state.values());
      progressNanos = System.nanoTime();
      long connectedNanos = progressNanos;
      while (!isReplaced) {
        if (!board.poll()) {
          unsettle();
          if (Collections.min(List.of(MAX_OUTAGE, timeout))
              .minusNanos(System.nanoTime() - connectedNanos)
              .isNegative()) {
            throw new CliException(
                ExitCode.UNAVAILABLE,
                "the cluster is unavailable; the delivery continues when it is back");
          }
        } else if (hasEnded(board.view(), state.digest())) {
          return;
        } else {
          connectedNanos = System.nanoTime();
        }
        isReplaced =
            states.awaitChange()
                && !PrefixState.of(states.latest()).digest().equals(state.digest());
      }
      throw CliException.conflict(
          "another change has replaced this one before all instances had it");
    }
  }

  private void unsettle() {
    settledNanos = System.nanoTime() + DeliveryBoard.LEASE_TTL.toNanos();
  }

  private boolean hasEnded(DeliveryView view, String state) {
    show(view, state);
    boolean isSettled = System.nanoTime() - settledNanos >= 0;
    for (Turn halt : view.haltsOf(state)) {
      if (isSettled || !halt.failure().equals(DeliveryView.LOST)) {
        throw new CliException(ExitCode.DEGRADED, DeliveryText.halt(halt))
            .followedBy(List.of("If the values are not the cause: " + retryCommand));
      }
    }
    if (view.hasDelivered(state)) {
      if (isSettled) {
        shell.say("The change is delivered: " + DeliveryText.progress(view, state) + ".");
      }
      return isSettled;
    }
    long serving = view.countServing(state);
    if (serving > mostServing) {
      mostServing = serving;
      progressNanos = System.nanoTime();
    } else if (timeout.minusNanos(System.nanoTime() - progressNanos).isNegative()) {
      throw new CliException(
          ExitCode.TIMEOUT,
          "the delivery has made no progress within --wait-timeout, and continues: "
              + DeliveryText.progress(view, state));
    }
    return false;
  }

  private void show(DeliveryView view, String state) {
    Map<String, InstanceRow> rows = DeliveryText.rows(view, state);
    rows.forEach((id, row) -> {
      if (!row.equals(shown.get(id))) {
        shell.say(
            "%s: %s%s (%s)"
                .formatted(
                    row.instance(),
                    row.status(),
                    row.reason().isEmpty() ? "" : ": " + row.reason(),
                    DeliveryText.progress(view, state)));
      }
    });
    shown.forEach((id, row) -> {
      if (!rows.containsKey(id)) {
        shell.say("warning: " + row.instance() + " has stopped or lost its connection");
        unsettle();
      }
    });
    shown = rows;
  }
}
