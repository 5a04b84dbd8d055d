package io.quorate.cli.delivery;

import io.quorate.cli.delivery.DeliveryRecord.Turn;

/**
 * A result that an instance still has to write to the record. Pure.
 *
 * @param isAfterCheck whether the program has exited after its turn had passed
 * @param mayBeWritten whether an earlier attempt has ended with an unknown outcome
 */
record TurnResult(Turn turn, boolean isAfterCheck, boolean mayBeWritten) {
  static TurnResult of(Turn turn) {
    return new TurnResult(turn, false, false);
  }

  static TurnResult afterCheck(Turn turn) {
    return new TurnResult(turn, true, false);
  }

  TurnResult afterUnknownOutcome() {
    return new TurnResult(turn, isAfterCheck, true);
  }

  /**
   * The record with this result. After an unknown outcome, the result is written only if the record
   * still has what the write removes, because an operator may have resumed the halted change since.
   */
  DeliveryRecord applyTo(DeliveryRecord record) {
    boolean isMissing =
        record.turns().contains(turn.failed(""))
            || (isAfterCheck && record.passed().contains(turn.state()));
    return mayBeWritten && !isMissing ? record : record.ended(turn);
  }
}
