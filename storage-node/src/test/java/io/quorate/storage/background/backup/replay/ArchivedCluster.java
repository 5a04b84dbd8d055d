package io.quorate.storage.background.backup.replay;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.ArchivedMove;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.CutRecord;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.storage.background.backup.GroupHarness;
import io.quorate.storage.background.backup.archive.ArchiveWriter;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.cut.CutRecords;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.node.TestCluster;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One history of a cluster with the groups g1 and g2, on fake replicas and a clock that tests move.
 * Two of them that do the same at the same times are copies of each other, until they differ.
 */
public final class ArchivedCluster implements AutoCloseable {
  static final String CLUSTER = "c1c2c3c4";
  private static final String META = CatalogKeys.GROUP;

  long nowMs;

  /** The tenants that the next cuts exclude. */
  List<Integer> excluded = List.of();

  /** The other fields of the next records. */
  CutRecord template = CutRecord.getDefaultInstance();

  private final BackupStore store;
  private final Map<String, Group> groups = new TreeMap<>();
  private final Map<String, ArchiveWriter> writers = new TreeMap<>();
  private Cut lastCut = Cut.getDefaultInstance();
  private long lastCutUntilMs;
  private long removalRevision;

  public ArchivedCluster(Path directory, BackupStore store, long startMs) {
    this.store = store;
    this.nowMs = startMs;
    for (String groupId : List.of(META, "g1", "g2")) {
      Group group = GroupHarness.group(directory.resolve(groupId), () -> false, () -> nowMs);
      groups.put(groupId, group);
      // The first mark is written in the background, and must be there before the clock moves.
      var _ =
          TestCluster.eventually(
              20_000,
              "a time mark",
              () -> {
                group.markTime();
                return Objects.requireNonNull(group.machine().lastTimeMark());
              });
    }
    elect();
  }

  /** Gives all groups new leaders, which know nothing of the archive and of the last cut. */
  void elect() {
    lastCutUntilMs = 0;
    groups.forEach((groupId, group) ->
        writers.put(
            groupId,
            new ArchiveWriter(
                new ChangeArchive(store, CLUSTER, groupId),
                group,
                BackgroundThrottle.unlimited(),
                () -> false,
                nowMs)));
  }

  Group group(String groupId) {
    return groups.get(groupId);
  }

  ArchiveWriter writer(String groupId) {
    return writers.get(groupId);
  }

  void propose(String groupId, Command command) {
    var _ = group(groupId).propose(command).toCompletableFuture().join();
  }

  /** Half a second later, writes the one key of a group, and records a cut. */
  public void put(String groupId, String value) {
    nowMs += 500;
    byte[] key = groupId.getBytes(StandardCharsets.UTF_8);
    propose(
        groupId,
        new Command.Data(
            new Operation.Put(
                GroupHarness.TENANT,
                0,
                GroupHarness.EPOCH,
                Condition.ALWAYS,
                key,
                value.getBytes(StandardCharsets.UTF_8))));
    recordCut();
  }

  /** Lets time pass without writes, and records a cut that says so. */
  void idle(long ms) {
    nowMs += ms;
    lastCutUntilMs =
        lastCutUntilMs == 0 || !lastCut.getGroupsMap().equals(cut().getGroupsMap())
            ? lastCutUntilMs
            : nowMs;
    recordCut();
  }

  /** Lets time pass in which no cut is taken, and records one. */
  void advanceWithoutCuts(long ms) {
    nowMs += ms;
    recordCut();
  }

  private void recordCut() {
    lastCut = cut();
    byte[] record =
        CutRecords.encode(
            template.toBuilder()
                .setLastMoveRevision(removalRevision)
                .setCut(lastCut.toBuilder().addAllExcludedTenants(excluded))
                .setPreviousUntilMs(lastCutUntilMs)
                .build());
    lastCutUntilMs = nowMs;
    propose(
        META,
        new Command.CatalogUpdate(
            List.of(),
            List.of(new Command.Mutation(CatalogKeys.bytes(CatalogKeys.CUT), false, record))));
  }

  private Cut cut() {
    Cut.Builder cut = Cut.newBuilder().setAtMs(nowMs).putGroups("g1", point("g1"));
    return (removalRevision == 0 ? cut.putGroups("g2", point("g2")) : cut).build();
  }

  /** Records that g2 is removed. Later cuts lack it. */
  void removeSecondGroup() {
    HistoryPoint end = writer("g2").archived().orElseThrow();
    ArchivedMove.Builder removal = ArchivedMove.newBuilder().setAtMs(nowMs);
    removal.getMoveBuilder().setSource("g2");
    removal
        .getDecisionBuilder()
        .setSourceRevision(end.getRevision())
        .setSourceHistoryId(end.getHistoryId());
    byte[] key = CatalogKeys.bytes(CatalogKeys.LAST_MOVE);
    propose(
        META,
        new Command.CatalogUpdate(
            List.of(), List.of(new Command.Mutation(key, false, removal.build().toByteArray()))));
    removalRevision = group(META).readOwnLocally(keys -> keys.get(key).orElseThrow().modRevision());
  }

  /** Writes records of the catalog in one revision. */
  void putRecords(Map<String, byte[]> records) {
    List<Command.Mutation> puts = new ArrayList<>();
    records.forEach(
        (name, value) -> puts.add(new Command.Mutation(CatalogKeys.bytes(name), false, value)));
    propose(META, new Command.CatalogUpdate(List.of(), puts));
  }

  HistoryPoint point(String groupId) {
    try (StateView view = group(groupId).machine().view()) {
      return Segment.pointAt(view, view.position().revision());
    }
  }

  public void archive() {
    groups.keySet().forEach(this::archive);
  }

  void archive(String groupId) {
    store.run(() -> writer(groupId).archive(nowMs));
  }

  /** The manifest of a backup of now. Its files are not needed to find changes. */
  public BackupInfo backup() {
    String now = Instant.ofEpochMilli(nowMs).toString();
    List<BackupInfo.Part> parts =
        Stream.of("g1", "g2")
            .map(id -> new BackupInfo.Part(id + ".qsnap", id, 0, 0, point(id).getRevision(), 0, 0))
            .toList();
    Cut cut = cut().toBuilder().putGroups(META, point(META)).build();
    return new BackupInfo(
        2,
        "b",
        CLUSTER,
        "a",
        1,
        now,
        0,
        0,
        false,
        parts,
        List.of(new BackupInfo.Tenant("only-g1", 7, 1, List.of("g1"))),
        null,
        now,
        BackupCuts.history(cut));
  }

  @Override
  public void close() {
    groups.values().forEach(Group::close);
  }
}
