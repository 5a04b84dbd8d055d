package io.quorate.storage.background.backup.replay;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.internal.v1.CutRecord;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.cut.CutRecords;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A periodic cut in the archive of {@code meta}, and the last time at which it was seen to hold.
 */
record RecordedCut(CutRecord record, long untilMs) {
  long atMs() {
    return record.getCut().getAtMs();
  }

  /** A record, and the one before it if the segment has that too. */
  record Entry(CutRecord record, @Nullable CutRecord previous) {}

  /** The records of a segment, in the order of the log. */
  static List<Entry> read(ChangeArchive archive, Segment segment) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (Row row : archive.changesOf(ChangeArchive.cutKey(), segment).values()) {
      List<Version> versions = row.versions();
      entries.add(
          new Entry(parse(versions.get(0)), versions.size() > 1 ? parse(versions.get(1)) : null));
    }
    return entries;
  }

  /**
   * The cuts as they hold for a tenant. A cut recurs when the next record confirms it.
   *
   * @param tenantId 0 for all tenants
   */
  static List<RecordedCut> of(List<Entry> entries, int tenantId) {
    List<RecordedCut> cuts = new ArrayList<>();
    for (Entry entry : entries) {
      long previousUntilMs = CutRecords.previousUntilMs(entry.record(), tenantId);
      if (previousUntilMs > 0 && entry.previous() != null) {
        cuts.add(new RecordedCut(entry.previous(), previousUntilMs));
      }
      cuts.add(new RecordedCut(entry.record(), entry.record().getCut().getAtMs()));
    }
    return cuts;
  }

  private static CutRecord parse(Version version) {
    try {
      return CutRecords.decode(version.value());
    } catch (InvalidProtocolBufferException e) {
      throw ErrorCode.BACKUP_DAMAGED.error("the archive can't be used: a cut is malformed", e);
    }
  }
}
