package io.quorate.storage.data.quota;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.data.apply.state.Usage;
import java.util.Locale;

/** The rejections of writes beyond a storage quota, which name the usage and the limit. */
final class QuotaRefusals {
  private static final String REMEDY = "; delete keys, or ask an operator to raise its quota";

  private QuotaRefusals() {}

  /**
   * The parameter {@code added} is the growth by the write, or 0 if the limit is reached without
   * it.
   */
  static Outcome.Refused ofKeys(long used, long limit, long added) {
    return new Outcome.Refused(
        ErrorCode.KEY_QUOTA_EXCEEDED, detail(used, limit, "keys", added) + REMEDY);
  }

  /** As {@link #ofKeys}. */
  static Outcome.Refused ofBytes(Usage used, long limit, long added, boolean hasRules) {
    String remedy =
        used.keptBytes() == 0 && !hasRules
            ? REMEDY
            : String.format(
                Locale.ROOT,
                "; kept versions take %,d bytes, and a version rule keeps each replaced or deleted value;"
                    + " delete keys and run `quorate kv purge --prefix PREFIX`, or ask an operator to raise its quota",
                used.keptBytes());
    return new Outcome.Refused(
        ErrorCode.STORAGE_QUOTA_EXCEEDED, detail(used.bytes(), limit, "bytes", added) + remedy);
  }

  private static String detail(long used, long limit, String unit, long added) {
    return String.format(Locale.ROOT, "the tenant uses %,d of %,d %s", used, limit, unit)
        + (added == 0 ? "" : String.format(Locale.ROOT, ", and the write adds %,d", added));
  }
}
