package io.quorate.storage.background.erase;

import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.state.ErasureState;
import io.quorate.storage.data.apply.state.HistoryHold;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.Position;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the erasures of a node's groups, and proposes the steps of those that it leads. For one
 * thread.
 */
final class RoundProposer {
  private static final Logger LOG = LoggerFactory.getLogger(RoundProposer.class);

  private final ErasureLedger ledger;
  private final ErasureTimes times;
  private final Eraser.Host host;
  private final Set<String> proposing = ConcurrentHashMap.newKeySet();

  RoundProposer(ErasureLedger ledger, ErasureTimes times, Eraser.Host host) {
    this.ledger = ledger;
    this.times = times;
    this.host = host;
  }

  static Optional<ErasureState> stateOf(Group group) {
    try (StateView view = group.machine().view()) {
      return ErasureState.of(view.get(ErasureState.storeKey(), view.position().revision()));
    }
  }

  void tick(Group group) {
    Position position = group.machine().position();
    // During a replay, the state is older than the one that the ledger has seen.
    if (position.revision() == 0 || !group.replica().replay().isDone()) {
      return;
    }
    Optional<ErasureState> stored = stateOf(group);
    ErasureState state = stored.orElse(ErasureState.INITIAL);
    // A group that records no purges yet may have some.
    boolean isDue = stored.isEmpty() || state.dueAt() <= position.compactRevision();
    ledger.update(
        group.groupId(), known -> known.seeing(state.finishedIndex(), isDue, state.isInRound()));
    if (!group.replica().isLeader() || !host.hasFormatLevel()) {
      return;
    }
    long ageMs = ledger.of(group.groupId()).purgeAgeMs();
    if (stored.isEmpty()) {
      if (ageMs >= times.pauseMs()) {
        propose(group, Command.Erase.Step.ENABLE);
      }
    } else if (state.isInRound()) {
      if (!isHeld(group, state.begunRevision())) {
        propose(group, Command.Erase.Step.FINISH);
      }
    } else if (ageMs >= times.coalesceMs()) {
      propose(group, Command.Erase.Step.BEGIN);
    }
  }

  private boolean isHeld(Group group, long revision) {
    GroupStateMachine machine = group.machine();
    return HistoryHold.limit(machine.storedHolds().with(machine.ownership()), revision) < revision
        || (machine.position().compactRevision() < revision && host.readsBefore(group, revision));
  }

  private void propose(Group group, Command.Erase.Step step) {
    if (proposing.add(group.groupId())) {
      complete(group, step)
          .whenComplete((result, error) -> {
            proposing.remove(group.groupId());
            if (error != null) {
              LOG.debug(
                  "erasure step failed, retrying group={} step={}", group.groupId(), step, error);
            }
          });
    }
  }

  /**
   * Proposes a step. A {@code BEGIN} forgets a limited number of responses, so it is repeated at
   * once, or a busy tenant could add them faster.
   */
  static CompletionStage<Void> complete(Group group, Command.Erase.Step step) {
    return group
        .propose(new Command.Erase(step))
        .thenCompose(applied ->
            step == Command.Erase.Step.BEGIN && isWaitingToBegin(group)
                ? complete(group, step)
                : CompletableFuture.completedStage(null));
  }

  private static boolean isWaitingToBegin(Group group) {
    long compactRevision = group.machine().position().compactRevision();
    return stateOf(group)
        .filter(state -> !state.isInRound() && state.dueAt() <= compactRevision)
        .isPresent();
  }
}
