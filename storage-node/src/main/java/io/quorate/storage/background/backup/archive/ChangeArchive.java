package io.quorate.storage.background.backup.archive;

import io.quorate.internal.v1.HistoryPoint;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.LeaseIds;
import io.quorate.storage.background.backup.legacy.LegacyArchive;
import io.quorate.storage.background.backup.store.BackupFile;
import io.quorate.storage.background.backup.store.BackupId;
import io.quorate.storage.background.backup.store.BackupLedger;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.apply.handover.MovedRows;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.group.OwnKeys;
import io.quorate.storage.data.mvcc.MvccStore.Change;
import io.quorate.storage.data.mvcc.MvccStore.ChangeBudget;
import io.quorate.storage.data.mvcc.MvccStore.ChangePage;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotMetadata;
import io.quorate.storage.data.snapshot.SnapshotReader;
import io.quorate.storage.data.snapshot.SnapshotWriter;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The files of one group's change archive, which a point-in-time restore applies on top of a
 * backup. Copies of a cluster that share a store write into the same directory; {@link
 * SegmentChain} separates their histories. Methods block.
 *
 * <p>A {@link Segment} is a snapshot file whose keys are a revision, eight bytes, and a store key,
 * so that they sort in change order. It has the group's time marks, which identify each revision's
 * history. A data group's segment has the tenants' keys, the grants and ends of leases, and the
 * records of removed tenants. A segment of {@code meta} has the periodic cuts and the moves, each
 * with the previous one as its second version, and the changes of the records that a cluster
 * restore brings back. Earlier versions left those out, so a segment that has them begins with a
 * row of {@link #catalogMarkKey}.
 */
public record ChangeArchive(BackupStore store, String clusterId, String groupId) {
  /** The most names that are held in memory, and so the most segments that a restore applies. */
  public static final int MAX_LISTED = 100_000;

  /** The largest difference between the nodes' clocks that a listing by time allows for. */
  public static final long CLOCK_SLACK_MS = TimeUnit.MINUTES.toMillis(10);

  /** How much older than a wanted time the restored state may be. */
  public static final long PRECISION_MS = 1_000;

  /** Older changes are deleted, however old the backups are. */
  public static final long KEPT_MS = TimeUnit.DAYS.toMillis(31);

  /** The most files that one call deletes, so that pruning does not delay archiving for long. */
  public static final int MAX_DELETED = 1_000;

  private static final ChangeBudget PAGE = new ChangeBudget(1_000, 1 << 20, 0);

  /** Keeps all previous values: a move without its predecessor would end the chain of moves. */
  private static final ChangeBudget PAGE_OF_META =
      new ChangeBudget(100, 1 << 20, Integer.MAX_VALUE);

  /**
   * Segments in the order of their end times.
   *
   * @param isTruncated whether there are later ones
   */
  public record Listing(List<Segment> segments, boolean isTruncated) {}

  /** Receives archived changes in order. A row has its store key. */
  public interface ChangeSink {
    void accept(long revision, Row row);
  }

  /** The archive's directory, whose name can't collide with a backup id. */
  public String directory() {
    return directories(clusterId) + groupId;
  }

  /** What the directories of a cluster's archives begin with. */
  public static String directories(String clusterId) {
    return "archive.v2." + BackupId.clusterDigits(clusterId) + ".";
  }

  /** The archives of all groups that a cluster has, or has had. */
  public static List<ChangeArchive> all(BackupStore store, String clusterId) throws IOException {
    String prefix = directories(clusterId);
    return store.files().directories().stream()
        .filter(name -> name.startsWith(prefix))
        .sorted()
        .map(name -> new ChangeArchive(store, clusterId, name.substring(prefix.length())))
        .toList();
  }

  /** The files that versions before format level 3 wrote for this group. */
  public LegacyArchive legacy() {
    String directory = "archive." + BackupId.clusterDigits(clusterId) + "." + groupId;
    return new LegacyArchive(
        groupId,
        new LegacyArchive.Directory() {
          @Override
          public List<String> list(String after, int limit) throws IOException {
            return store.files().list(directory, after, limit);
          }

          @Override
          public void read(String name, long lastRevision, BiConsumer<Long, Row> sink)
              throws IOException {
            ChangeArchive.this.read(directory, name, lastRevision, sink::accept);
          }

          @Override
          public void delete(String name) throws IOException {
            store.files().delete(directory, name);
          }
        });
  }

  /** Whether there is a segment that ends at that time or later, or any earlier version's file. */
  public boolean hasFiles(long fromMs) throws IOException {
    return !store.files().list(directory(), Segment.namesFrom(fromMs), 1).isEmpty()
        || !legacy().directory().list("", 1).isEmpty();
  }

  boolean isMeta() {
    return groupId.equals(CatalogKeys.GROUP);
  }

  /** The ledger's subject for one of this archive's files, or for a revision. */
  public String subject(String name) {
    return directory() + "." + name;
  }

  /**
   * By subject, the ledger's marks of the segments that this node can't read, or that are missing.
   */
  public Map<String, BackupLedger.Mark> losses() {
    Map<String, BackupLedger.Mark> marks = store.ledger().marks(subject(""));
    marks.values().removeIf(mark -> !mark.isLoss(store.keyIds()));
    return marks;
  }

  /** Leaves out the segments that are known to be unreadable: they are gaps, and not obstacles. */
  private Stream<Segment> readable(List<String> names) {
    Set<String> lost = losses().keySet();
    return names.stream()
        .filter(name -> !lost.contains(subject(name)))
        .flatMap(name -> Segment.parse(name).stream());
  }

  /** The readable segments that end at that time or later. */
  public Listing list(long fromMs) throws IOException {
    List<String> names = store.files().list(directory(), Segment.namesFrom(fromMs), MAX_LISTED);
    return new Listing(readable(names).toList(), names.size() == MAX_LISTED);
  }

  /**
   * The segments that are dated before a time, but have changes after a revision. It lists all
   * earlier names.
   */
  List<Segment> listBefore(long ms, long revision) throws IOException {
    List<Segment> found = new ArrayList<>();
    String after = "";
    while (after.compareTo(Segment.namesFrom(ms)) < 0 && found.size() < MAX_LISTED) {
      List<String> names = store.files().list(directory(), after, MAX_LISTED);
      readable(names)
          .filter(segment -> segment.endMs() < ms && segment.to().getRevision() > revision)
          .forEach(found::add);
      if (names.size() < MAX_LISTED) {
        break;
      }
      after = names.get(names.size() - 1);
    }
    return found;
  }

  /**
   * Writes a segment of a replica's changes.
   *
   * @param clockLagMs converts expiry times from group time to Unix time, as in a backup
   */
  void write(
      Segment segment,
      StateView view,
      long clockLagMs,
      BackgroundThrottle throttle,
      BooleanSupplier cancelled)
      throws IOException {
    List<KeyRange> ranges = isMeta() ? rangesOfMeta() : rangesOfData();
    SnapshotMetadata info =
        new SnapshotMetadata(clusterId, groupId, segment.endMs(), view.position());
    long last = segment.to().getRevision();
    MovedRows moved = new MovedRows(view);
    try (BackupFile file = store.createFile(directory(), segment.name());
        SnapshotWriter out = SnapshotWriter.create(file, info, true, throttle, cancelled)) {
      if (isMeta()) {
        long first = segment.from().getRevision();
        out.add(key(first, catalogMarkKey()), List.of(Version.tombstone(last)));
      }
      for (long after = segment.from().getRevision(); after < last; ) {
        ChangePage page = view.changes(ranges, after, isMeta() ? PAGE_OF_META : PAGE);
        for (Change change : page.changes()) {
          // The store may have published more since the view was made.
          if (change.revision() <= last
              && !moved.contains(change.key(), change.revision())
              && !isLeftOut(change, view)) {
            out.add(key(change.revision(), change.key()), versions(view, change, clockLagMs));
          }
        }
        after = page.upTo();
      }
      var _ = out.finish();
    }
  }

  private static List<KeyRange> rangesOfMeta() {
    List<KeyRange> ranges = new ArrayList<>(OwnKeys.ranges(CatalogKeys.RESTORED));
    ranges.addAll(List.of(only(cutKey()), only(moveKey()), only(TimeMark.storeKey())));
    return ranges;
  }

  private static List<KeyRange> rangesOfData() {
    return Stream.of(
            StoreKeys.ownershipRecords(),
            LeaseRow.rangeOf(0),
            only(TimeMark.storeKey()),
            new KeyRange(StoreKeys.startOfTenants(), StoreKeys.endOfTenants()))
        .sorted(Comparator.comparing(KeyRange::start, Arrays::compareUnsigned))
        .toList();
  }

  /** Renewals are left out, and so is the deletion of a lease that has moved to another group. */
  private static boolean isLeftOut(Change change, StateView view) {
    if (!LeaseRow.isRow(change.key())) {
      return false;
    } else if (change.next() != null) {
      return change.previous() != null;
    }
    long leaseId = LeaseRow.idOf(change.key());
    return view.ownership()
        .shards(StoreKeys.subjectOf(change.key()))
        .noneMatch(shard -> LeaseIds.takes(leaseId, shard));
  }

  private static KeyRange only(byte[] key) {
    return new KeyRange(key, Keys.successor(key));
  }

  /** No record of {@code meta} has this key. */
  public static byte[] catalogMarkKey() {
    return StoreKeys.ownKey(CatalogKeys.bytes("archived-catalog"));
  }

  public static byte[] moveKey() {
    return StoreKeys.ownKey(CatalogKeys.bytes(CatalogKeys.LAST_MOVE));
  }

  public static byte[] cutKey() {
    return StoreKeys.ownKey(CatalogKeys.bytes(CatalogKeys.CUT));
  }

  private static List<Version> versions(StateView view, Change change, long clockLagMs) {
    Version next =
        Objects.requireNonNullElseGet(
            view.written(change), () -> Version.tombstone(change.revision()));
    Version previous = change.previous();
    return previous != null
            && change.hasPreviousValue()
            && (Arrays.equals(change.key(), cutKey()) || Arrays.equals(change.key(), moveKey()))
        ? List.of(next, previous)
        : List.of(view.exported(change.key(), next, change.revision()).expiringLater(clockLagMs));
  }

  public static byte[] key(long revision, byte[] storeKey) {
    return ByteBuffer.allocate(Long.BYTES + storeKey.length)
        .putLong(revision)
        .put(storeKey)
        .array();
  }

  /** Passes a segment's changes to the sink, after it has verified the file. */
  public void read(Segment segment, ChangeSink sink) throws IOException {
    read(directory(), segment.name(), segment.to().getRevision(), sink);
  }

  /** The changes of one key in a segment, by revision. */
  public SortedMap<Long, Row> changesOf(byte[] storeKey, Segment segment) throws IOException {
    SortedMap<Long, Row> found = new TreeMap<>();
    read(
        segment,
        (revision, row) -> {
          if (Arrays.equals(row.key(), storeKey)) {
            found.put(revision, row);
          }
        });
    return found;
  }

  /** Reads a file in the format of a segment, which must end at that revision. */
  private void read(String directory, String name, long lastRevision, ChangeSink sink)
      throws IOException {
    try (SnapshotReader reader = store.open(directory, name)) {
      if (!reader.info().groupId().equals(groupId)
          || !reader.info().clusterId().equals(clusterId)
          || reader.position().revision() != lastRevision) {
        throw ErrorCode.BACKUP_DAMAGED.error(
            "the archive can't be used: %s/%s has the wrong cluster, group or revision"
                .formatted(directory, name));
      }
      reader.verifyChecksum();
      for (Iterator<Row> all = reader.rows(); all.hasNext(); ) {
        Row row = all.next();
        byte[] storeKey = Arrays.copyOfRange(row.key(), Long.BYTES, row.key().length);
        sink.accept(ByteBuffer.wrap(row.key()).getLong(), new Row(storeKey, row.versions()));
      }
    }
  }

  /** Whether the history that a segment records passes through a point after its start. */
  public boolean contains(Segment segment, HistoryPoint point) throws IOException {
    if (!segment.spans(point.getRevision())) {
      return false;
    }
    if (point.getRevision() == segment.to().getRevision()) {
      return point.equals(segment.to());
    }
    byte[] markKey = TimeMark.storeKey();
    long[] historyId = {segment.from().getHistoryId()};
    read(
        segment,
        (revision, row) -> {
          if (revision <= point.getRevision() && Arrays.equals(row.key(), markKey)) {
            historyId[0] = TimeMark.read(row.versions().get(0).value()).historyId();
          }
        });
    return historyId[0] == point.getHistoryId();
  }

  /**
   * Deletes files that ended before a time, except the last of them: an idle group's next segment
   * continues it. A file also stays if it follows one that stays, because its clock was behind.
   *
   * @return whether more are left to delete
   */
  boolean deleteBefore(long ms) throws IOException {
    long keptRevision =
        store.files().list(directory(), Segment.namesFrom(ms), 1).stream()
            .flatMap(name -> Segment.parse(name).stream())
            .mapToLong(kept -> kept.to().getRevision())
            .findFirst()
            .orElse(Long.MAX_VALUE);
    List<String> old =
        store.files().list(directory(), "", MAX_DELETED).stream()
            .filter(name -> name.compareTo(Segment.namesFrom(ms)) < 0)
            .filter(name ->
                Segment.parse(name)
                    .filter(one -> one.from().getRevision() >= keptRevision)
                    .isEmpty())
            .toList();
    String last =
        old.stream().filter(name -> Segment.parse(name).isPresent()).reduce("", (a, b) -> b);
    for (String name : old) {
      if (!name.equals(last)) {
        store.files().delete(directory(), name);
      }
    }
    return legacy().deleteBefore(ms, MAX_DELETED) || old.size() == MAX_DELETED;
  }
}
