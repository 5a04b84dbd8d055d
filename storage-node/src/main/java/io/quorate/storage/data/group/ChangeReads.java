package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.watch.ChangePages;
import io.quorate.storage.data.watch.Watches;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Admits long polls for changes: only at the leader, and only for revisions that it has. A revision
 * that a watcher received from an earlier leader is committed, so this leader has it after a
 * read-index round. Thread-safe.
 */
record ChangeReads(
    RaftReplica replica, GroupStateMachine machine, ReadService reads, Watches watches) {

  void ask(ReadOperation.Changes asked, Consumer<Reply<ReadResult>> done) {
    ErrorCode refused = reads.refusal();
    if (Arrays.stream(asked.shards()).distinct().count() != asked.shards().length) {
      done.accept(new Reply.Failed<>(ErrorCode.INVALID_ARGUMENT, "a shard stands twice"));
    } else if (refused != null) {
      done.accept(new Reply.Failed<>(refused, refused.title()));
    } else if (asked.fromNow() || isAhead(asked)) {
      reads
          .linearizable(view -> ChangePages.present(view, asked))
          .whenComplete((present, error) -> {
            if (error instanceof QuorateException failure) {
              done.accept(new Reply.Failed<>(failure.code(), failure.detail()));
            } else if (asked.fromNow() || !(present instanceof ReadResult.Changed)) {
              done.accept(Reply.of(present));
            } else {
              enter(asked, done);
            }
          });
    } else {
      enter(asked, done);
    }
  }

  void endPolls(ReadOperation.EndPolls polls, Consumer<Reply<ReadResult>> done) {
    ErrorCode refused = reads.refusal();
    done.accept(
        refused == null
            ? Reply.of(new ReadResult.Changed(watches.endPolls(polls), List.of()))
            : new Reply.Failed<>(refused, refused.title()));
  }

  private boolean isAhead(ReadOperation.Changes asked) {
    return Long.compareUnsigned(asked.after(), machine.position().revision()) > 0;
  }

  private void enter(ReadOperation.Changes asked, Consumer<Reply<ReadResult>> done) {
    if (isAhead(asked)) {
      done.accept(Reply.of(ChangePages.inFuture(asked.after(), machine.position())));
      return;
    }
    watches.poll(asked, done);
    if (!replica.isLeader()) {
      // Leadership may have ended, and pending polls been failed, before this one was added.
      end();
    }
  }

  /** Fails the pending long polls after a loss of leadership. */
  void end() {
    watches.failAll(ErrorCode.NOT_LEADER, ErrorCode.NOT_LEADER.title());
  }
}
