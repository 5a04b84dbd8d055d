package io.quorate.storage.control.admin.transaction;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;

/** The usual errors with which a change of the catalog is rejected. */
public final class AdminErrors {
  private AdminErrors() {}

  public static QuorateException notFound(String detail) {
    return ErrorCode.NOT_FOUND.error(detail);
  }

  public static QuorateException conflict(String detail) {
    return ErrorCode.CONFLICT.error(detail);
  }

  /** Rejects the change with INVALID_ARGUMENT unless the condition holds. */
  public static void checkArgument(boolean holds, String otherwise) {
    if (!holds) {
      throw QuorateException.invalid(otherwise);
    }
  }

  public static QuorateException unknownChange() {
    return QuorateException.invalid(
        "unknown change: the storage node runs an older version; upgrade it and retry");
  }
}
