package io.quorate.storage.background.backup.store;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.files.BackupFiles;
import io.quorate.storage.platform.file.NewFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file that gives a backup store an identity, so that an empty mount point or a mistyped prefix
 * is not taken for the store. It has one line: {@code quorate-backup-store 1 <uuid>}. Clusters that
 * share a store share its marker. Methods block.
 */
record StoreMarker(BackupFiles files) {
  /** The dot keeps it apart from backup ids. */
  private static final String DIRECTORY = "quorate.store";

  private static final String NAME = "identity";
  private static final String HEADER = "quorate-backup-store 1 ";
  private static final Pattern CONTENT = Pattern.compile(HEADER + "([0-9a-f-]{36})\\s*");
  private static final int MAX_BYTES = 1_024;

  /** Returns the store's id. A missing or damaged marker is replaced by a new one. */
  String readOrCreate() throws IOException {
    Optional<String> known = read();
    if (known.isPresent()) {
      return known.get();
    }
    try (NewFile file = files.create(DIRECTORY, NAME)) {
      file.write((HEADER + UUID.randomUUID() + "\n").getBytes(StandardCharsets.US_ASCII));
      file.commit();
    }
    // Another cluster may have written one at the same time.
    return read().orElseThrow(() -> new IOException(files + " did not keep its marker file"));
  }

  /** Fails with BACKUP_STORE_MISMATCH unless the store has that id. */
  void require(String storeId) throws IOException {
    Optional<String> found = read();
    if (!found.equals(Optional.of(storeId))) {
      throw ErrorCode.BACKUP_STORE_MISMATCH.error(
          "%s is not the cluster's backup store, since %s/%s %s: mount the store or correct the configuration"
              .formatted(
                  files,
                  DIRECTORY,
                  NAME,
                  found.isEmpty() ? "is missing or damaged" : "names another store"));
    }
  }

  /** The store's id; empty if the store exists, but has no intact marker. */
  Optional<String> read() throws IOException {
    try (InputStream in = Channels.newInputStream(files.open(DIRECTORY, NAME))) {
      Matcher content =
          CONTENT.matcher(new String(in.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII));
      return content.matches() ? Optional.of(content.group(1)) : Optional.empty();
    } catch (NoSuchFileException e) {
      if (files.codeOf(e) == ErrorCode.BACKUP_STORE_NOT_FOUND) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
