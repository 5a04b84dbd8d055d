package io.quorate.storage.data.apply.txn;

import io.quorate.proto.error.ErrorCode;

/** Aborts the evaluation of a transaction, which then changes nothing. */
final class StepRejected extends Exception {
  private final ErrorCode code;

  StepRejected(ErrorCode code) {
    super(code.code(), null, false, false);
    this.code = code;
  }

  ErrorCode code() {
    return code;
  }
}
