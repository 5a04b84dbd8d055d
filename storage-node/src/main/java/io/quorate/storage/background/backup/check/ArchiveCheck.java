package io.quorate.storage.background.backup.check;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.store.BackupLedger.Mark;
import io.quorate.storage.background.backup.store.BackupLedger.State;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests the segments of a cluster's archive by reading them as a restore would. The ledger gets a
 * mark for each one that fails, and loses the mark of one that was repaired. Blocks.
 *
 * @param cancelled checked for each file; true makes the call throw {@link CancellationException}
 */
public record ArchiveCheck(
    BackupStore store, String clusterId, BackgroundThrottle throttle, BooleanSupplier cancelled) {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveCheck.class);
  private static final int PAGE = 1_000;

  /** Tests the segments that end at that time or later, and returns the number that fail. */
  public long run(long fromMs) {
    return store.access(() -> {
      long failed = 0;
      for (ChangeArchive archive : ChangeArchive.all(store, clusterId)) {
        failed += run(archive, fromMs);
      }
      return failed;
    });
  }

  private long run(ChangeArchive archive, long fromMs) throws IOException {
    Map<String, Mark> marks = store.ledger().marks(archive.subject(""));
    long failed = 0;
    List<String> names = store.files().list(archive.directory(), Segment.namesFrom(fromMs), PAGE);
    while (!names.isEmpty()) {
      for (String name : names) {
        Segment segment = Segment.parse(name).orElse(null);
        if (segment != null && !passes(archive, segment, marks.get(archive.subject(name)))) {
          failed++;
        }
      }
      names = store.files().list(archive.directory(), names.get(names.size() - 1), PAGE);
    }
    return failed;
  }

  private boolean passes(ChangeArchive archive, Segment segment, @Nullable Mark known)
      throws IOException {
    String subject = archive.subject(segment.name());
    try {
      store.run(() -> read(archive, segment));
    } catch (QuorateException e) {
      if (!BackupStore.isUnreadable(e)) {
        throw e;
      }
      boolean lacksKey = e.code() == ErrorCode.BACKUP_KEY_UNKNOWN;
      String keyId = lacksKey ? store.keyIdOf(archive.directory(), segment.name()).orElse("") : "";
      // An earlier mark stays, because its time says since when the loss is known.
      if (known == null || !known.keyId().equals(keyId)) {
        store
            .ledger()
            .note(
                subject,
                keyId.isEmpty() ? State.DAMAGED : State.ENCRYPTED,
                keyId.isEmpty() ? e.detail() : keyId);
      }
      return false;
    }
    // A mark of a key stays too: it names a key that the archive needs.
    if (known != null && known.isLoss(store.keyIds())) {
      store.ledger().clear(subject);
    }
    return true;
  }

  private void read(ChangeArchive archive, Segment segment) throws IOException {
    try {
      throttle.pass(0, cancelled);
      archive.read(segment, (revision, row) -> BackupStore.throwIfCancelled(cancelled));
    } catch (NoSuchFileException pruned) {
      // A file that is still needed counts as missing in the next survey.
      LOG.debug("segment deleted during its test name={}", segment.name(), pruned);
    }
  }
}
