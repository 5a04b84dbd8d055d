package io.quorate.storage.data.apply;

import io.quorate.storage.data.command.Command;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * This replica's checksums at the last checkpoints, compared with the leader's to detect
 * divergence.
 *
 * <p>Checksums are deliberately kept in memory only: after a restart or an installed snapshot a
 * replica compares only those it has computed since. Runs on the apply thread.
 */
final class Checkpoints {
  /** More than one, since a new leader may send the checksum of an older checkpoint. */
  static final int KEPT = 16;

  private final Deque<Checkpoint> notes = new ArrayDeque<>();

  @Nullable Checkpoint last() {
    return notes.peekLast();
  }

  /** Compares the leader's previous checksum with ours, then records the current one. */
  void apply(Command.Checkpoint command, long index, long revision, long stateChecksum) {
    Checkpoint last = notes.peekLast();
    long comparedRevision = last == null ? -1 : last.comparedRevision();
    for (Checkpoint note : notes) {
      if (note.index() == command.previousIndex()) {
        if (note.checksum() != command.previousChecksum()) {
          throw new DivergenceException(note.index(), note.checksum(), command.previousChecksum());
        }
        comparedRevision = Math.max(comparedRevision, note.revision());
      }
    }
    if (last != null && last.index() == index) {
      // Two checkpoints in one entry: keep the later, since the leader sends that one next.
      notes.removeLast();
    } else if (notes.size() == KEPT) {
      notes.removeFirst();
    }
    notes.addLast(new Checkpoint(index, stateChecksum, revision, comparedRevision));
  }
}
