package io.quorate.storage.background.cut;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.CutRecord;

/**
 * The stored form of periodic cuts. A version that knows no excluded tenants would restore parts of
 * their transactions, so it must see such a cut as one without groups. Pure.
 */
public final class CutRecords {
  private CutRecords() {}

  public static byte[] encode(CutRecord record) {
    Cut cut = record.getCut();
    return cut.getExcludedTenantsCount() == 0
        ? record.toByteArray()
        : record.toBuilder()
            .setIsPartial(true)
            .setCut(cut.toBuilder().clearGroups().clearExcludedTenants())
            .setCutWithExclusions(cut)
            .build()
            .toByteArray();
  }

  /**
   * The last time at which the cut before a record was still the current state; 0 if unknown.
   *
   * @param tenantId whose keys are of interest; 0 for all
   */
  public static long previousUntilMs(CutRecord record, int tenantId) {
    boolean isQuiet =
        tenantId != 0
            && record.hasChanged()
            && !record.getChanged().getTenantsList().contains(tenantId);
    return isQuiet ? record.getCut().getAtMs() : record.getPreviousUntilMs();
  }

  public static CutRecord decode(byte[] stored) throws InvalidProtocolBufferException {
    CutRecord record = CutRecord.parseFrom(stored);
    return record.hasCutWithExclusions()
        ? record.toBuilder().setCut(record.getCutWithExclusions()).clearCutWithExclusions().build()
        : record;
  }
}
