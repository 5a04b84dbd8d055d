package io.quorate.storage.node;

import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.background.backup.archive.Archiver;
import io.quorate.storage.background.erase.Eraser;
import io.quorate.storage.control.job.backup.BackupHolds;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.snapshot.SnapshotArchive;
import java.util.concurrent.CompletionStage;

/** Connects the {@link Eraser} to the node's catalog, backups and files. */
record ErasureWiring(ProcessWiring process, ReplicaWiring local, Archiver archiver)
    implements Eraser.Host {
  Eraser newEraser() {
    Eraser eraser =
        new Eraser(
            process.directory.path(),
            process.config.integrity().erasureDeadlineMs(),
            local.replicas,
            this);
    local.onDeleted = eraser::replicaDeleted;
    return eraser;
  }

  @Override
  public String nodeId() {
    return process.nodeId;
  }

  @Override
  public CompletionStage<NodeStatus> pollErasures(String nodeId, long timeoutMs) {
    // A node of an earlier release knows only the second flag, which keeps its response small.
    StatusRequest request =
        StatusRequest.newBuilder().setErasuresOnly(true).setDiskOnly(true).build();
    return local.peerScrubs.calls().call(nodeId, Methods.NODE_STATUS, request, timeoutMs);
  }

  @Override
  public boolean hasFormatLevel() {
    return process.feed.current().filter(FormatLevel.LONG_RUNNING::isActiveIn).isPresent();
  }

  @Override
  public boolean readsBefore(Group group, long revision) {
    long archived = archiver.archived(group.groupId()).map(HistoryPoint::getRevision).orElse(0L);
    return (archiver.intervalMs() > 0 && archived < revision)
        || local.isRestoring()
        || process.feed.current().stream()
            .flatMap(view -> view.getJobsList().stream())
            .anyMatch(job -> new BackupHolds().local(job, group).orElse(revision) < revision);
  }

  @Override
  public long freeBytes() {
    return local.isDiskFull() ? 0 : local.disk.data().freeBytes();
  }

  @Override
  public SnapshotArchive archiveOf(String groupId) {
    return local.archives.of(groupId);
  }

  @Override
  public void rewriteLog() {
    local.log.eraseDroppedEntries();
  }

  @Override
  public void appendEntry(Group group) {
    local.peerScrubs.appendEntry(group);
  }
}
