package io.quorate.storage.data.quota;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Outcome;
import java.util.Locale;

/** The rejections of writes beyond a storage quota, which name the usage and the limit. */
final class QuotaRefusals {
  private QuotaRefusals() {}

  /**
   * The parameter {@code added} is the growth by the write, or 0 if the limit is reached without
   * it.
   */
  static Outcome.Refused ofKeys(long used, long limit, long added) {
    return new Outcome.Refused(ErrorCode.KEY_QUOTA_EXCEEDED, detail(used, limit, "keys", added));
  }

  /** As {@link #ofKeys}. */
  static Outcome.Refused ofBytes(long used, long limit, long added) {
    return new Outcome.Refused(
        ErrorCode.STORAGE_QUOTA_EXCEEDED, detail(used, limit, "bytes", added));
  }

  private static String detail(long used, long limit, String unit, long added) {
    return String.format(Locale.ROOT, "the tenant uses %,d of %,d %s", used, limit, unit)
        + (added == 0 ? "" : String.format(Locale.ROOT, ", and the write adds %,d", added))
        + "; delete keys, or ask an operator to raise its quota";
  }
}
