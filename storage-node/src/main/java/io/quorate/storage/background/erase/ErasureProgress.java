package io.quorate.storage.background.erase;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;

/**
 * How far one replica is in erasing purged data. Rounds are named by the log index that finished
 * them.
 *
 * @param round the group's last round, as far as this replica knows
 * @param erasedRound the last round whose data has left this node's files
 * @param purgeAgeMs the age of the oldest purge that waits for a round; 0 if none does
 * @param begunAgeMs the time since the current round began; 0 between rounds
 * @param passAgeMs the age of the oldest purge that waits for this replica's pass
 */
record ErasureProgress(
    long round, long erasedRound, long purgeAgeMs, long begunAgeMs, long passAgeMs) {
  static final ErasureProgress NONE = new ErasureProgress(0, 0, 0, 0, 0);

  boolean needsPass() {
    return round != erasedRound;
  }

  long ageMs() {
    return Math.max(purgeAgeMs, passAgeMs);
  }

  ErasureProgress after(long elapsedMs) {
    return new ErasureProgress(
        round,
        erasedRound,
        purgeAgeMs == 0 ? 0 : purgeAgeMs + elapsedMs,
        begunAgeMs == 0 ? 0 : begunAgeMs + elapsedMs,
        needsPass() ? passAgeMs + elapsedMs : 0);
  }

  /**
   * Follows the group's state. A round leaves only the purges that came after its beginning. A
   * state from before the erased round has come from other files, so that pass no longer counts.
   */
  ErasureProgress seeing(long lastRound, boolean isDue, boolean isInRound) {
    boolean isNew = lastRound != round;
    return new ErasureProgress(
        lastRound,
        lastRound < erasedRound ? 0 : erasedRound,
        isDue ? Math.max(1, isNew ? begunAgeMs : purgeAgeMs) : 0,
        isInRound ? Math.max(1, isNew ? 0 : begunAgeMs) : 0,
        isNew ? ageMs() : passAgeMs);
  }

  ErasureProgress erased(long passed) {
    return new ErasureProgress(
        round, passed, purgeAgeMs, begunAgeMs, passed == round ? 0 : passAgeMs);
  }

  void write(ByteWriter out) {
    out.i64(round).i64(erasedRound).i64(purgeAgeMs).i64(begunAgeMs).i64(passAgeMs);
  }

  static ErasureProgress read(ByteReader in) {
    return new ErasureProgress(in.i64(), in.i64(), in.i64(), in.i64(), in.i64());
  }
}
