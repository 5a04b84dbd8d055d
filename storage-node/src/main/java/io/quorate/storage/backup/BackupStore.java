package io.quorate.storage.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.client.admin.BackupInfo;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.admin.StoredBackups;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.secret.MasterKeySource;
import io.quorate.storage.config.BackupConfig;
import io.quorate.storage.snapshot.SnapshotDamagedException;
import io.quorate.storage.snapshot.SnapshotReader;
import io.quorate.storage.throttle.BackgroundThrottle;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backups in a directory or bucket that all nodes share. Each has a directory of its own, with the
 * snapshot file of each group, {@code SHA256SUMS} for {@code sha256sum --check}, and {@code
 * manifest.json}. The manifest is written last; without it there is no backup. Listings cache
 * manifests, which are evicted on deletion or when the cache is full. Failures are {@link
 * QuorateException}s. Thread-safe; blocks.
 */
public final class BackupStore implements StoredBackups {
  private static final Logger LOG = LoggerFactory.getLogger(BackupStore.class);

  private static final String MANIFEST = "manifest.json";
  private static final String SUMS = "SHA256SUMS";
  private static final Pattern ID = Pattern.compile("[a-z0-9][a-z0-9-]{0,127}");
  private static final Pattern PART = Pattern.compile("[a-z0-9][a-z0-9-]{0,127}\\.qsnap");
  private static final Pattern SUM = Pattern.compile("([0-9a-f]{64})  (\\S+)");
  private static final int BUFFER_BYTES = 256 << 10;
  private static final int MAX_MANIFEST_BYTES = 64 << 20;
  private static final int KNOWN_BACKUPS = 1_000;
  private static final int ATTEMPTS = 10;

  private final @Nullable BackupFiles files;
  private final Encryption encryption;

  /** The id that the store's marker must have; empty while the cluster has adopted no store. */
  private volatile String expectedId = "";

  /** Cache of manifests: they never change, and a listing reads them all. */
  private final Cache<String, BackupInfo> listed =
      Caffeine.newBuilder().maximumSize(KNOWN_BACKUPS).build();

  /** A file operation with a result. */
  interface FileWork<T> {
    T run() throws IOException;
  }

  /** A file operation without a result. */
  interface FileAction {
    void run() throws IOException;
  }

  /** Opens the configured store; if none is configured, every use fails with an explanation. */
  public BackupStore(BackupConfig config) {
    this(
        config
            .directory()
            .<BackupFiles>map(DirectoryFiles::new)
            .or(() -> config.bucket().map(S3Files::new))
            .orElse(null),
        config.keys());
  }

  BackupStore(@Nullable BackupFiles files, MasterKeySource keys) {
    this.files = files;
    this.encryption = new Encryption(keys);
  }

  BackupFiles files() {
    if (files == null) {
      throw ErrorCode.BACKUP_STORE_MISSING.error(
          "the nodes have no backup store: set backup.directory, to a directory that all nodes"
              + " share, or backup.s3.bucket in the configuration of every node, and restart them");
    }
    return files;
  }

  /** The configured directory or bucket; empty if there is none. */
  public String location() {
    return files == null ? "" : files.toString();
  }

  /** Sets the id that the cluster has recorded for its store. */
  public void expect(String storeId) {
    expectedId = storeId;
  }

  /**
   * Fails unless the store has the marker that the cluster has recorded, if it has recorded one.
   *
   * @throws QuorateException BACKUP_STORE_MISMATCH, or a failure of the store
   */
  public void requireIdentity() {
    String expected = expectedId;
    if (!expected.isEmpty()) {
      run(() -> new StoreMarker(files()).require(expected));
    }
  }

  /** Returns the id in the store's marker, which is written first if the store has none. */
  public String identify() {
    return access(() -> new StoreMarker(files()).readOrCreate());
  }

  /**
   * Fails unless this node finds a backup's files in the cluster's store.
   *
   * @param sizes in bytes, by file name
   */
  public void requireFiles(String backupId, Map<String, Long> sizes) {
    requireIdentity();
    run(
        () -> {
          for (Map.Entry<String, Long> file : sizes.entrySet()) {
            String name = requirePart(backupId, file.getKey());
            try {
              if (files().size(requireId(backupId), name) != file.getValue()) {
                throw damaged(backupId, name + " has the wrong size");
              }
            } catch (NoSuchFileException e) {
              throw ErrorCode.BACKUP_STORE_MISMATCH.error(
                  "%s lacks %s/%s: check that all nodes have the same store, and that it is mounted"
                      .formatted(files(), backupId, name),
                  e);
            }
          }
        });
  }

  /** Creates a file of a backup. */
  BackupFile create(String backupId, String name) throws IOException {
    return createFile(requireId(backupId), name);
  }

  /** Creates a file in any directory of the store. */
  BackupFile createFile(String directory, String name) throws IOException {
    return new BackupFile(files().create(directory, name), encryption, directory + "/" + name);
  }

  /**
   * Completes a backup whose parts are written.
   *
   * @param sums SHA-256 by file
   */
  void complete(BackupInfo manifest, Map<String, byte[]> sums) {
    run(
        () -> {
          String backupId = requireId(manifest.backupId());
          if (isComplete(backupId)) {
            // Another leader of meta has completed it already, unless the id is reused.
            if (!read(backupId).createdAt().equals(manifest.createdAt())) {
              throw ErrorCode.CONFLICT.error(
                  "the store has another backup %s, from a copy of this cluster or from before a rollback of its disks: back up again"
                      .formatted(backupId));
            }
            return;
          }
          byte[] json = ApiJson.MAPPER.writeValueAsBytes(manifest);
          StringBuilder lines = new StringBuilder(sum(Sha256.of(json), MANIFEST));
          for (BackupInfo.Part part : manifest.parts()) {
            lines.append(sum(sums.getOrDefault(part.file(), new byte[0]), part.file()));
          }
          // Two leaders may write at once and each overwrite one of the other's files; the last one
          // detects that and retries.
          for (int attempt = 0; attempt < ATTEMPTS && !isComplete(backupId); attempt++) {
            write(backupId, SUMS, lines.toString().getBytes(StandardCharsets.UTF_8));
            write(backupId, MANIFEST, json);
          }
          var unused = read(backupId, sums(backupId));
          cleanUp(() -> deleteOtherParts(backupId, sums.keySet()));
          cleanUp(() -> files().deleteUncommitted(backupId));
        });
  }

  /**
   * Deletes duplicate or unfinished parts of earlier leaders. Parts of meta stay: another manifest
   * may be about to name one.
   */
  private void deleteOtherParts(String backupId, Set<String> parts) throws IOException {
    for (String name : files().list(backupId)) {
      if (PART.matcher(name.replaceFirst("\\.tmp$", "")).matches()
          && !name.startsWith(CatalogKeys.GROUP)
          && !parts.contains(name)) {
        files().delete(backupId, name);
      }
    }
  }

  /** Runs a cleanup. A failure is only logged, since it loses nothing. */
  void cleanUp(FileAction action) {
    try {
      run(action);
    } catch (QuorateException e) {
      LOG.warn("unneeded files not deleted from the backup store error={}", e.getMessage());
    }
  }

  /** Whether there is a manifest that matches its checksum. */
  private boolean isComplete(String backupId) throws IOException {
    try {
      var unused = read(backupId, sums(backupId));
      return true;
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.BACKUP_NOT_FOUND || e.code() == ErrorCode.BACKUP_DAMAGED) {
        return false;
      }
      throw e;
    }
  }

  private void write(String backupId, String name, byte[] content) throws IOException {
    try (var file = files().create(backupId, name)) {
      file.write(content);
      file.commit();
    }
  }

  private static String sum(byte[] sha256, String file) {
    return HexFormat.of().formatHex(sha256) + "  " + file + "\n";
  }

  /** Deletes what an abandoned backup has left, unless it was completed after all. */
  void deleteIfIncomplete(String backupId) throws IOException {
    if (!files().list(backupId).contains(MANIFEST)) {
      LOG.info("deleting what is left of an incomplete backup backup={}", backupId);
      delete(backupId);
    }
  }

  /** The directories of all backups, complete or not. */
  List<String> backupIds() {
    return access(
        () -> files().directories().stream().filter(id -> ID.matcher(id).matches()).toList());
  }

  /**
   * Lists the backups, newest first. Damaged ones are logged and skipped. A store failure is
   * thrown, so that no backup appears deleted.
   */
  @Override
  public List<BackupInfo> list() {
    return backupIds().stream()
        .flatMap(backupId -> find(backupId).stream())
        .sorted(
            Comparator.comparing((BackupInfo backup) -> Instant.parse(backup.createdAt()))
                .thenComparing(BackupInfo::backupId)
                .reversed())
        .toList();
  }

  /** A backup's manifest, from the cache if possible; empty if it is missing or damaged. */
  Optional<BackupInfo> find(String backupId) {
    BackupInfo known = listed.getIfPresent(backupId);
    if (known != null) {
      return Optional.of(known);
    }
    try {
      BackupInfo manifest = read(backupId);
      listed.put(backupId, manifest);
      return Optional.of(manifest);
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.BACKUP_DAMAGED || e.code() == ErrorCode.BACKUP_FORMAT_UNKNOWN) {
        LOG.warn("backup left out of the listing backup={} error={}", backupId, e.getMessage());
      } else if (e.code() != ErrorCode.BACKUP_NOT_FOUND) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Reads and verifies a backup's manifest; {@link #verify} checks the other files too. */
  @Override
  public BackupInfo read(String backupId) {
    return access(() -> read(backupId, sums(backupId)));
  }

  private BackupInfo read(String backupId, Map<String, String> sums) throws IOException {
    byte[] json = content(backupId, MANIFEST);
    BackupInfo manifest;
    try {
      manifest = ApiJson.MAPPER.readValue(json, BackupInfo.class);
    } catch (JsonProcessingException e) {
      throw damaged(backupId, MANIFEST + " is not a valid backup manifest");
    }
    if (manifest.format() > BackupInfo.FORMAT) {
      throw ErrorCode.BACKUP_FORMAT_UNKNOWN.error(
          "backup %s has format %s: restore it with the version of Quorate that made it, or a later one"
              .formatted(backupId, manifest.format()));
    }
    if (!HexFormat.of().formatHex(Sha256.of(json)).equals(sums.get(MANIFEST))) {
      throw damaged(backupId, MANIFEST + " fails its checksum");
    }
    if (!backupId.equals(manifest.backupId())) {
      throw damaged(backupId, "the files are those of backup " + manifest.backupId());
    }
    return manifest;
  }

  /** Reads the manifest or the checksum file. */
  private byte[] content(String backupId, String name) throws IOException {
    try (InputStream in = Channels.newInputStream(files().open(backupId, name))) {
      byte[] content = in.readNBytes(MAX_MANIFEST_BYTES);
      if (content.length == MAX_MANIFEST_BYTES) {
        throw damaged(backupId, name + " is too long");
      }
      return content;
    } catch (NoSuchFileException e) {
      if (files().codeOf(e) == ErrorCode.BACKUP_STORE_NOT_FOUND) {
        throw e;
      }
      if (name.equals(SUMS) && content(backupId, MANIFEST).length > 0) {
        throw damaged(backupId, SUMS + " is missing");
      }
      throw ErrorCode.BACKUP_NOT_FOUND.error(
          "there is no backup " + backupId + "; `quorate backup list` lists them", e);
    }
  }

  /** Reads all files of a backup, and fails unless each matches its checksum. */
  @Override
  public BackupInfo verify(String backupId) {
    return verify(backupId, BackgroundThrottle.unlimited(), () -> false);
  }

  /**
   * Verifies all files of a backup, under a throttle.
   *
   * @param cancelled checked while files are read; true makes it throw {@link
   *     CancellationException}
   */
  public BackupInfo verify(
      String backupId, BackgroundThrottle throttle, BooleanSupplier cancelled) {
    return access(
        () -> {
          Map<String, String> sums = sums(backupId);
          BackupInfo manifest = read(backupId, sums);
          for (BackupInfo.Part part : manifest.parts()) {
            requireSum(
                backupId,
                requirePart(backupId, part.file()),
                sums,
                () -> throttle.pass(0, cancelled));
            // Also check that the file's encryption key is available.
            decrypt(backupId, part.file()).close();
          }
          return manifest;
        });
  }

  static void throwIfCancelled(BooleanSupplier cancelled) {
    if (cancelled.getAsBoolean()) {
      throw new CancellationException("cancelled");
    }
  }

  private void requireSum(String backupId, String name, Map<String, String> sums, Runnable pause)
      throws IOException {
    MessageDigest digest = Sha256.digest();
    byte[] buffer = new byte[BUFFER_BYTES];
    try (InputStream in = Channels.newInputStream(files().open(backupId, name))) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        digest.update(buffer, 0, read);
        pause.run();
      }
    } catch (NoSuchFileException e) {
      throw damaged(backupId, name + " is missing");
    }
    if (!HexFormat.of().formatHex(digest.digest()).equals(sums.get(name))) {
      throw damaged(backupId, name + " fails its checksum");
    }
  }

  /** Opens a snapshot file, whose blocks are verified as they are read. */
  SnapshotReader open(String directory, String name) throws IOException {
    return SnapshotReader.open(decrypt(directory, name));
  }

  private SeekableByteChannel decrypt(String directory, String name) throws IOException {
    return encryption.decrypt(files().open(directory, name), directory + "/" + name);
  }

  /** The time at which the group was at a part's revision. */
  long savedMs(BackupInfo backup, BackupInfo.Part part) throws IOException {
    try (SnapshotReader saved = open(backup.backupId(), part.file())) {
      return saved.info().createdAtMs();
    }
  }

  @Override
  public long extract(String backupId, String tenant, OutputStream lines) {
    return new BackupContents(this, verify(backupId)).extract(tenant, lines);
  }

  private Map<String, String> sums(String backupId) throws IOException {
    byte[] content = content(requireId(backupId), SUMS);
    Map<String, String> sums = new HashMap<>();
    String lines = new String(content, StandardCharsets.ISO_8859_1);
    if (!lines.endsWith("\n")) {
      throw damaged(backupId, SUMS + " is truncated");
    }
    for (String line : lines.lines().toList()) {
      Matcher sum = SUM.matcher(line);
      if (!sum.matches()) {
        throw damaged(backupId, SUMS + " is changed");
      }
      sums.put(sum.group(2), sum.group(1));
    }
    return sums;
  }

  /** Deletes a backup, or what is left of one that was never completed. */
  public void delete(String backupId) {
    listed.invalidate(requireId(backupId));
    run(
        () -> {
          files().delete(backupId, MANIFEST);
          files().deleteDirectory(backupId);
        });
  }

  /** The pattern keeps paths inside the store. */
  private static String requireId(String backupId) {
    if (!ID.matcher(backupId).matches()) {
      throw QuorateException.invalid(
          "invalid backup id: it has a character other than a-z, 0-9 and -, or is too long");
    }
    return backupId;
  }

  private static String requirePart(String backupId, String name) {
    if (!PART.matcher(name).matches()) {
      throw damaged(backupId, "the manifest lists an invalid file name: " + name);
    }
    return name;
  }

  private static QuorateException damaged(String backupId, String what) {
    return ErrorCode.BACKUP_DAMAGED.error("backup " + backupId + " can't be used: " + what);
  }

  /**
   * Whether an error is about a node's access to the store, not about one backup. The names of
   * error codes are part of the API, so the prefix is stable and covers later codes too.
   */
  public static boolean isOfStore(QuorateException failure) {
    return failure.code().name().startsWith("BACKUP_STORE_");
  }

  /** Runs a file operation, and maps its failures to error codes. */
  <T> T access(FileWork<T> work) {
    try {
      return work.run();
    } catch (SnapshotDamagedException e) {
      throw ErrorCode.BACKUP_DAMAGED.error(
          "a file of the backup can't be used: " + e.getMessage(), e);
    } catch (IOException e) {
      throw failure(e);
    } catch (UncheckedIOException e) {
      IOException cause = e.getCause();
      throw failure(cause == null ? new IOException(e) : cause);
    }
  }

  /** {@link #access} for work without a result. */
  void run(FileAction action) {
    var unused =
        access(
            () -> {
              action.run();
              return true;
            });
  }

  private QuorateException failure(IOException e) {
    if (e.getCause() instanceof GeneralSecurityException) {
      // Tink wraps a failed authentication, and passes the store's own failures on unchanged.
      return ErrorCode.BACKUP_DAMAGED.error(
          "a file of the backup or archive can't be decrypted: it is changed or truncated", e);
    }
    ErrorCode code = files().codeOf(e);
    String what =
        switch (code) {
          case BACKUP_STORE_DENIED -> "the node may not access " + e.getMessage();
          case BACKUP_STORE_FULL -> "there is no space left in " + files();
          case BACKUP_STORE_NOT_FOUND ->
              files() + " does not exist: create it, or mount it on every node";
          default -> "the backup store failed: " + e.getMessage();
        };
    return code.error(what, e);
  }
}
