package io.quorate.storage.background.backup.store;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.platform.file.NewFile;
import io.quorate.storage.platform.file.UncheckedIo;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is known about the files of a store: which backups were completed, and what their tests have
 * found. It is kept in the store, so that it outlasts the cluster and reaches the one that restores
 * it. Each mark is a file of the directory {@code quorate.ledger}, with the name {@code
 * <subject>.<state>.<Unix milliseconds>}, so one listing has them all. Its content is a text that
 * explains the state. A mark that can't be written is only logged. Methods block.
 *
 * @param clock null if the ledger is neither read nor written: nodes of earlier versions would
 *     delete a backup without its marks, and the offline commands change no store
 */
public record BackupLedger(BackupStore store, @Nullable LongSupplier clock) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupLedger.class);

  /** The dot keeps it apart from backup ids. */
  public static final String DIRECTORY = "quorate.ledger";

  private static final Pattern NAME =
      Pattern.compile(
          "(.+)\\.(complete|passed|damaged|missing|encrypted)(?:-([0-9a-f]{16}))?\\.(\\d{13})");
  private static final int PAGE = 1_000;
  private static final int MAX_MARKS = 100_000;
  private static final int MAX_DETAIL_BYTES = 2_048;

  /** What a mark says about its subject. */
  public enum State {
    /** The backup was completed, and has not been tested. */
    COMPLETE,
    PASSED,
    DAMAGED,
    /** The archive lacks the segment that ends at a revision. */
    MISSING,
    /**
     * A test lacked the key of a segment. The name has a hyphen and that key's id after the state.
     */
    ENCRYPTED
  }

  /**
   * One entry.
   *
   * @param subject a backup's id; or an archive's directory, a dot, and a segment's name or
   *     revision
   * @param keyId empty unless the state is {@code ENCRYPTED}
   */
  public record Mark(String subject, State state, String keyId, long atMs) {
    static Optional<Mark> parse(String name) {
      Matcher parts = NAME.matcher(name);
      return parts.matches()
          ? Optional.of(
              new Mark(
                  parts.group(1),
                  State.valueOf(parts.group(2).toUpperCase(Locale.ROOT)),
                  Objects.requireNonNullElse(parts.group(3), ""),
                  Long.parseLong(parts.group(4))))
          : Optional.empty();
    }

    String name() {
      String text = state.name().toLowerCase(Locale.ROOT) + (keyId.isEmpty() ? "" : "-" + keyId);
      return String.format(Locale.ROOT, "%s.%s.%013d", subject, text, atMs);
    }

    /** Whether a node with these keys can't read the subject. */
    public boolean isLoss(List<String> keyIds) {
      return state == State.DAMAGED
          || state == State.MISSING
          || (state == State.ENCRYPTED && !keyIds.contains(keyId));
    }
  }

  public boolean isKept() {
    return clock != null;
  }

  /** The newest mark of each subject that begins with a prefix. */
  public Map<String, Mark> marks(String prefix) {
    Map<String, Mark> newest = new TreeMap<>();
    list(prefix)
        .forEach(mark -> newest.merge(mark.subject(), mark, (a, b) -> a.atMs() > b.atMs() ? a : b));
    return newest;
  }

  public Optional<Mark> of(String subject) {
    return Optional.ofNullable(marks(subject + ".").get(subject));
  }

  private List<Mark> list(String prefix) {
    List<Mark> marks = new ArrayList<>();
    String after = prefix;
    while (clock != null && marks.size() < MAX_MARKS) {
      String start = after;
      List<String> names = store.access(() -> store.files().list(DIRECTORY, start, PAGE));
      names.stream()
          .filter(name -> name.startsWith(prefix))
          .forEach(name -> Mark.parse(name).ifPresent(marks::add));
      if (names.size() < PAGE || !names.get(PAGE - 1).startsWith(prefix)) {
        break;
      }
      after = names.get(PAGE - 1);
    }
    return marks;
  }

  /** The text of a mark; empty if the mark has just been replaced. */
  public String detail(Mark mark) {
    return store.access(() -> {
      try (InputStream in = Channels.newInputStream(store.files().open(DIRECTORY, mark.name()))) {
        return new String(in.readNBytes(MAX_DETAIL_BYTES), StandardCharsets.UTF_8).strip();
      } catch (NoSuchFileException replaced) {
        return "";
      }
    });
  }

  /** Records a failure of a backup, if the failure means that its files are damaged. */
  public void noteFailure(String backupId, QuorateException failure) {
    if (failure.code() == ErrorCode.BACKUP_DAMAGED) {
      noteBackup(backupId, State.DAMAGED, failure.detail());
    }
  }

  /** Records the state of a backup, unless it is being deleted or has lost its manifest. */
  public void noteBackup(String backupId, State state, String detail) {
    logFailure(() -> {
      if (hasManifest(backupId)) {
        write(backupId, state, detail);
        if (!hasManifest(backupId)) {
          clear(backupId);
        }
      }
    });
  }

  private boolean hasManifest(String backupId) throws IOException {
    return store.files().list(backupId).contains(BackupDirectory.MANIFEST);
  }

  /** Replaces the marks of a subject. For {@code ENCRYPTED}, the detail is the key's id. */
  public void note(String subject, State state, String detail) {
    logFailure(() -> write(subject, state, detail));
  }

  private void write(String subject, State state, String detail) throws IOException {
    List<Mark> earlier = list(subject + ".");
    String keyId = state == State.ENCRYPTED ? detail : "";
    Mark mark = new Mark(subject, state, keyId, Objects.requireNonNull(clock).getAsLong());
    try (NewFile file = store.files().create(DIRECTORY, mark.name())) {
      file.write((detail + "\n").getBytes(StandardCharsets.UTF_8));
      file.commit();
    }
    for (Mark old : earlier) {
      if (old.subject().equals(subject) && !old.equals(mark)) {
        store.files().delete(DIRECTORY, old.name());
      }
    }
  }

  /** Deletes the marks of a subject. */
  public void clear(String subject) {
    for (Mark mark : list(subject + ".")) {
      if (mark.subject().equals(subject)) {
        store.run(() -> store.files().delete(DIRECTORY, mark.name()));
      }
    }
  }

  private void logFailure(UncheckedIo.Action write) {
    try {
      if (clock != null) {
        store.run(write);
      }
    } catch (QuorateException e) {
      LOG.warn("ledger of the backup store not updated error={}", e.detail());
    }
  }
}
