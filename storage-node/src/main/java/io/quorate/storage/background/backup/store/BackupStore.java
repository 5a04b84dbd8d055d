package io.quorate.storage.background.backup.store;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.client.admin.BackupInfo;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.StoredBackups;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.LeaseState;
import io.quorate.storage.background.backup.files.BackupFiles;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.background.backup.files.S3Files;
import io.quorate.storage.data.snapshot.SnapshotDamagedException;
import io.quorate.storage.data.snapshot.SnapshotReader;
import io.quorate.storage.platform.config.BackupConfig;
import io.quorate.storage.platform.file.UncheckedIo;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backups in a directory or bucket that all nodes share. Each has a {@link BackupDirectory}.
 * Listings cache manifests, which are evicted on deletion or when the cache is full. Failures are
 * {@link QuorateException}s. Thread-safe; blocks.
 */
public final class BackupStore implements StoredBackups {
  private static final Logger LOG = LoggerFactory.getLogger(BackupStore.class);

  private static final Pattern ID = Pattern.compile("[a-z0-9][a-z0-9-]{0,127}");

  private static final int CACHE_BYTES = 16 << 20;

  /** Stands for the key of an unencrypted file, and of an earlier release's node that has none. */
  public static final String NO_KEY = "none";

  /** About the heap of one tenant, part or history in a manifest. */
  private static final int ITEM_BYTES = 256;

  /**
   * What a reload can replace.
   *
   * @param listed caches manifests: they never change, and listings read them again and again
   */
  private record Backend(
      @Nullable BackupFiles files,
      Encryption encryption,
      int generation,
      Cache<String, BackupInfo> listed,
      InventoryFile inventory) {
    Backend(@Nullable BackupFiles files, Encryption encryption, int generation) {
      this(
          files,
          encryption,
          generation,
          Caffeine.newBuilder()
              .maximumWeight(CACHE_BYTES)
              .weigher((String backupId, BackupInfo backup) -> heapBytes(backup))
              .executor(Runnable::run)
              .build(),
          new InventoryFile());
    }
  }

  private volatile Backend backend;

  /** The id that the store's marker must have; empty while the cluster has adopted no store. */
  private volatile String expectedId = "";

  /** The keys under which files may be written; null while the cluster has agreed on none. */
  private volatile @Nullable List<String> acceptedKeyIds;

  private volatile @Nullable LongSupplier ledgerClock;

  private volatile StoreTrust trust = StoreTrust.NEW_CLUSTER;
  private volatile @Nullable Consumer<String> guard;

  /** Opens the configured store; if none is configured, every use fails with an explanation. */
  public BackupStore(BackupConfig config) {
    this(filesOf(config), config.keys());
  }

  /** Opens a store for a command that reads it without a cluster. */
  public static BackupStore offline(BackupConfig config) {
    BackupStore store = new BackupStore(config);
    store.trust(StoreTrust.OFFLINE);
    return store;
  }

  public BackupStore(@Nullable BackupFiles files, MasterKeySource keys) {
    this.backend = new Backend(files, new Encryption(keys), 0);
  }

  private BackupStore(BackupStore other, Backend backend) {
    this.backend = backend;
    this.expectedId = other.expectedId;
    this.acceptedKeyIds = other.acceptedKeyIds;
    this.ledgerClock = other.ledgerClock;
    this.trust = other.trust;
    this.guard = other.guard;
  }

  /** A view that no reload changes, for work that acts on what it has checked. */
  public BackupStore pinned() {
    return new BackupStore(this, backend);
  }

  /** A pinned view that reaches its files through a wrapper, such as a cache of listings. */
  public BackupStore through(UnaryOperator<BackupFiles> wrapper) {
    Backend now = backend;
    return new BackupStore(
        this,
        new Backend(
            wrapper.apply(files()),
            now.encryption(),
            now.generation(),
            now.listed(),
            now.inventory()));
  }

  String expectedId() {
    return expectedId;
  }

  private static @Nullable BackupFiles filesOf(BackupConfig config) {
    return config
        .directory()
        .<BackupFiles>map(DirectoryFiles::new)
        .or(() -> config.bucket().map(S3Files::new))
        .orElse(null);
  }

  /** Changes to another directory or bucket. Running work sees that like a change of a mount. */
  synchronized void moveTo(BackupConfig config) {
    backend = new Backend(filesOf(config), new Encryption(config.keys()), generation() + 1);
  }

  synchronized void useKeys(MasterKeySource keys) {
    backend =
        new Backend(
            backend.files(),
            new Encryption(keys),
            generation(),
            backend.listed(),
            backend.inventory());
  }

  /** How often the directory or bucket has changed since the start. */
  public int generation() {
    return backend.generation();
  }

  public BackupFiles files() {
    BackupFiles files = backend.files();
    if (files == null) {
      throw ErrorCode.BACKUP_STORE_MISSING.error(
          "the nodes have no backup store: set backup.directory, to a directory that all nodes"
              + " share, or backup.s3.bucket in the configuration of every node, and run"
              + " quorate cluster reload");
    }
    Consumer<String> now = guard;
    return now == null ? files : new GuardedFiles(files, now);
  }

  /** Passes the directory of every later change to a guard, which throws to forbid it. */
  public void guardChanges(Consumer<String> ofDirectory) {
    guard = ofDirectory;
  }

  /** Fails as a change of the directory would, to spare the work that leads up to one. */
  void requireChangeable(String directory) {
    Consumer<String> now = guard;
    if (now != null) {
      now.accept(directory);
    }
  }

  /** The configured directory or bucket; empty if there is none. */
  public String location() {
    return Objects.toString(backend.files(), "");
  }

  /** Sets the id that the cluster has recorded for its store. */
  public void expect(String storeId) {
    expectedId = storeId;
  }

  /** Lets this node write only under these keys, which all nodes have had. */
  public void acceptKeys(List<String> keyIds) {
    acceptedKeyIds = List.copyOf(keyIds);
  }

  /** Sets what is accepted besides authenticated files. */
  public void trust(StoreTrust next) {
    if (!next.equals(trust)) {
      trust = next;
      backend.listed().invalidateAll();
    }
  }

  /** Empty if nothing can be authenticated, because a command reads the store without a key. */
  Optional<StoreAuthenticator> authenticator() {
    return keys().map(own -> new StoreAuthenticator(this, own, backend.inventory(), trust));
  }

  boolean isAccepted(String keyId) {
    List<String> accepted = acceptedKeyIds;
    return accepted == null || accepted.contains(keyId);
  }

  /** The ids of this node's keys, the encrypting one first; {@link #NO_KEY} if it has none. */
  public List<String> keyIds() {
    List<String> keyIds = backend.encryption().keys().keyIds();
    return keyIds.isEmpty() ? List.of(NO_KEY) : keyIds;
  }

  /** The id of the key that a file needs; empty if it is not encrypted. */
  public Optional<String> keyIdOf(String directory, String name) throws IOException {
    try (SeekableByteChannel file = files().open(directory, name)) {
      return Optional.of(Encryption.headerOf(file).keyId())
          .filter(keyId -> !keyId.isEmpty() && !keyId.equals(NO_KEY));
    }
  }

  /**
   * Whether the encrypting key has authenticated a backup's manifest, even if its parts are
   * damaged. For a manifest without a MAC, the headers of the parts decide.
   */
  public boolean isUnderCurrentKey(String backupId) {
    String current = keyIds().get(0);
    Manifest manifest = findManifest(backupId).orElse(null);
    if (manifest == null) {
      return false;
    } else if (manifest.hasMac()) {
      return manifest.keyIds().contains(current)
          && keys().filter(manifest::isAuthentic).isPresent();
    }
    return access(() -> headersOf(backupId)).stream()
        .allMatch(header -> current.equals(header.keyId().isEmpty() ? NO_KEY : header.keyId()));
  }

  /** The headers of the parts in a backup's directory, whether a manifest lists them or not. */
  List<Encryption.Header> headersOf(String backupId) throws IOException {
    List<Encryption.Header> headers = new ArrayList<>();
    for (String name : files().list(backupId).stream().filter(BackupStore::isPartName).toList()) {
      try (SeekableByteChannel file = files().open(backupId, name)) {
        headers.add(Encryption.headerOf(file));
      } catch (NoSuchFileException e) {
        LOG.debug("part deleted while it was examined backup={} name={}", backupId, name, e);
      }
    }
    return headers;
  }

  /** Turns the ledger on. */
  public void keepLedger(LongSupplier nowMs) {
    ledgerClock = nowMs;
  }

  public BackupLedger ledger() {
    return new BackupLedger(this, ledgerClock);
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
    for (Map.Entry<String, Long> file : sizes.entrySet()) {
      run(() -> directory(backupId).requireSize(file.getKey(), file.getValue()));
    }
  }

  /** Creates a file of a backup. */
  public BackupFile create(String backupId, String name) throws IOException {
    return createFile(requireId(backupId), name, trust.hasInventory());
  }

  /** Creates a file in any directory of the store. */
  public BackupFile createFile(String directory, String name) throws IOException {
    return createFile(directory, name, false);
  }

  private BackupFile createFile(String directory, String name, boolean needsMac)
      throws IOException {
    requireAcceptedKey();
    return new BackupFile(
        files().create(directory, name), backend.encryption(), directory + "/" + name, needsMac);
  }

  void requireAcceptedKey() {
    String keyId = keyIds().get(0);
    if (!isAccepted(keyId)) {
      throw ErrorCode.BACKUP_KEY_UNKNOWN.error(
          "the node writes nothing to the backup store, because other nodes lack its backup key %s: give all nodes the same backup.key_file, and run quorate cluster reload"
              .formatted(keyId));
    }
  }

  /**
   * Completes a backup whose parts are written.
   *
   * @param sums SHA-256 by file
   */
  public void complete(BackupInfo manifest, Map<String, byte[]> sums) {
    BackupDirectory directory = directory(manifest.backupId());
    requireAcceptedKey();
    if (access(() -> directory.complete(manifest, sums, keys().orElseThrow()))) {
      cleanUp(() -> directory.deleteOtherParts(sums.keySet()));
      cleanUp(() -> files().deleteUncommitted(manifest.backupId()));
    }
    ledger().noteBackup(manifest.backupId(), BackupLedger.State.COMPLETE, "");
  }

  /** Runs a cleanup. A failure is only logged, since it loses nothing. */
  public void cleanUp(UncheckedIo.Action action) {
    try {
      run(action);
    } catch (QuorateException e) {
      LOG.warn("unneeded files not deleted from the backup store error={}", e.getMessage());
    }
  }

  /** Deletes what an abandoned backup has left, unless it was completed after all. */
  public void deleteIfIncomplete(String backupId) throws IOException {
    if (!files().list(backupId).contains(BackupDirectory.MANIFEST)) {
      LOG.info("deleting what is left of an incomplete backup backup={}", backupId);
      delete(backupId);
    }
  }

  /** The directories of all backups, complete or not. */
  public List<String> backupIds() {
    return access(
        () -> files().directories().stream().filter(id -> ID.matcher(id).matches()).toList());
  }

  /**
   * Lists the backups, newest first. Damaged ones are logged and skipped. A store failure is
   * thrown, so that no backup appears deleted.
   */
  @Override
  public List<BackupInfo> list() {
    return newest("", Integer.MAX_VALUE);
  }

  /**
   * Lists the newest backups, as {@link #list} does. Except for a single tenant, that includes
   * those whose key is missing. Nothing but their listing can use them.
   *
   * @param tenant empty for the backups of all tenants
   */
  public List<BackupInfo> newest(String tenant, int limit) {
    boolean isForStaff = tenant.isEmpty() || tenant.equals(Principal.SYSTEM_TENANT);
    return BackupListing.newest(backupIds(), id -> find(id, isForStaff), tenant, limit);
  }

  /**
   * As {@link #newest} for the staff, but with the backups that an administrator has yet to accept.
   * Anyone who can write to the store can have forged those.
   */
  public List<BackupInfo> newestClaimed(String tenant, int limit) {
    return BackupListing.newest(
        backupIds(), id -> find(id, true).or(() -> findWithoutMac(id)), tenant, limit);
  }

  private Optional<BackupInfo> findWithoutMac(String backupId) {
    return findManifest(backupId)
        .filter(found -> !found.hasMac() && found.matchesId())
        .map(Manifest::claimed);
  }

  /** The manifest of a cluster's backup lists every tenant, and can take megabytes. */
  public static int heapBytes(BackupInfo backup) {
    return ITEM_BYTES
        * (2 + backup.tenants().size() + backup.parts().size() + backup.history().size());
  }

  /** A backup's manifest, from the cache if possible; empty if it can't be believed. */
  public Optional<BackupInfo> find(String backupId) {
    return find(backupId, false);
  }

  private Optional<BackupInfo> find(String backupId, boolean alsoWithoutKey) {
    Cache<String, BackupInfo> listed = backend.listed();
    BackupInfo known = listed.getIfPresent(backupId);
    if (known != null) {
      return Optional.of(known);
    }
    try {
      BackupInfo manifest = read(backupId);
      listed.put(backupId, manifest);
      return Optional.of(manifest);
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.BACKUP_KEY_UNKNOWN && alsoWithoutKey) {
        return findManifest(backupId).filter(Manifest::matchesId).map(Manifest::claimed);
      } else if (isUnreadable(e) || e.code() == ErrorCode.BACKUP_FORMAT_UNKNOWN) {
        LOG.warn("backup left out of the listing backup={} error={}", backupId, e.getMessage());
      } else if (e.code() != ErrorCode.BACKUP_NOT_FOUND) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** A manifest that is not authenticated. */
  Manifest manifest(String backupId) throws IOException {
    BackupDirectory directory = directory(backupId);
    return directory.readUnauthenticated(directory.sums());
  }

  /** As {@link #manifest}; empty if it is missing or can't be parsed. */
  Optional<Manifest> findManifest(String backupId) {
    try {
      return Optional.of(access(() -> manifest(backupId)));
    } catch (QuorateException e) {
      return switch (e.code()) {
        case BACKUP_NOT_FOUND, BACKUP_DAMAGED, BACKUP_FORMAT_UNKNOWN -> Optional.empty();
        default -> throw e;
      };
    }
  }

  /** What a manifest claims whose key is missing, and the ids of its keys. Only for reports. */
  public Optional<Map.Entry<BackupInfo, List<String>>> findWithoutKey(String backupId) {
    return findManifest(backupId)
        .filter(Manifest::matchesId)
        .map(found -> Map.entry(found.claimed(), found.keyIds()));
  }

  /** Reads a manifest for a caller that hands out the whole parts, without reading their rows. */
  public BackupInfo readForExport(String backupId) {
    BackupDirectory directory = directory(backupId);
    return orLost(backupId, () -> withMatchingParts(directory.read(directory.sums())));
  }

  private BackupInfo withMatchingParts(Manifest manifest) throws IOException {
    Optional<StoreAuthenticator> authenticator = authenticator();
    if (authenticator.isPresent()) {
      authenticator.get().requireMatchingParts(manifest);
    }
    return manifest.claimed();
  }

  private void authenticate(Manifest manifest) throws IOException {
    Optional<StoreAuthenticator> authenticator = authenticator();
    if (authenticator.isPresent()) {
      authenticator.get().require(manifest);
    }
  }

  /** Reads and authenticates a backup's manifest; {@link #verify} checks the other files too. */
  @Override
  public BackupInfo read(String backupId) {
    return orLost(backupId, () -> directory(backupId).read());
  }

  /** A completed backup that has lost its manifest is damaged, not absent. */
  private BackupInfo orLost(String backupId, UncheckedIo.Call<BackupInfo> read) {
    try {
      return access(read);
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.BACKUP_NOT_FOUND && ledger().of(backupId).isPresent()) {
        throw ErrorCode.BACKUP_DAMAGED.error(
            "backup %s can't be used: %s is missing".formatted(backupId, BackupDirectory.MANIFEST),
            e);
      }
      throw e;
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
    try {
      return orLost(backupId, () -> verifyFiles(backupId, () -> throttle.pass(0, cancelled)));
    } catch (QuorateException e) {
      ledger().noteFailure(backupId, e);
      throw e;
    }
  }

  private BackupInfo verifyFiles(String backupId, Runnable pause) throws IOException {
    BackupDirectory directory = directory(backupId);
    Map<String, String> sums = directory.sums();
    Manifest manifest = directory.read(sums);
    for (BackupInfo.Part part : manifest.claimed().parts()) {
      directory.requireSum(part.file(), sums, pause);
      // Also check that the file's encryption key is available.
      decrypt(backupId, part.file()).close();
    }
    return withMatchingParts(manifest);
  }

  public static void throwIfCancelled(BooleanSupplier cancelled) {
    if (cancelled.getAsBoolean()) {
      throw new CancellationException("cancelled");
    }
  }

  /** Opens a snapshot file, whose blocks are verified as they are read. */
  public SnapshotReader open(String directory, String name) throws IOException {
    return SnapshotReader.open(decrypt(directory, name));
  }

  /** Opens the plaintext of a file. */
  public SeekableByteChannel decrypt(String directory, String name) throws IOException {
    return openPlaintext(directory, name).plaintext();
  }

  Encryption.Opened openPlaintext(String directory, String name) throws IOException {
    Optional<StoreAuthenticator> authenticator = authenticator();
    Encryption.Opened file =
        backend.encryption().decrypt(files().open(directory, name), directory + "/" + name);
    try {
      if (file.header().equals(Encryption.Header.NONE) && authenticator.isPresent()) {
        authenticator.get().allowUnencrypted(directory, name);
      }
      return file;
    } catch (IOException | RuntimeException e) {
      file.plaintext().close();
      throw e;
    }
  }

  /** This node's backup keys; empty if it has none. */
  public Optional<MasterKeys> keys() {
    return backend.encryption().keys().keys();
  }

  /** The SHA-256 of a backup's files in hexadecimal, by name. */
  public Map<String, String> sums(String backupId) throws IOException {
    return directory(backupId).sums();
  }

  /** Whether a part may have this file name, which then stays inside its directory. */
  public static boolean isPartName(String name) {
    return BackupDirectory.PART.matcher(name).matches();
  }

  /** The time at which the group was at a part's revision. */
  public long savedMs(BackupInfo backup, BackupInfo.Part part) throws IOException {
    try (SnapshotReader saved = open(backup.backupId(), part.file())) {
      return saved.info().createdAtMs();
    }
  }

  @Override
  public long extract(String backupId, String tenant, OutputStream lines) {
    return new BackupContents(this, verify(backupId)).extract(tenant, lines);
  }

  @Override
  public void forEachKey(String backupId, String tenant, KeySink sink) {
    new BackupContents(this, verify(backupId)).forEachKey(tenant, sink);
  }

  @Override
  public List<LeaseState> leases(String backupId, String tenant) {
    return new BackupContents(this, read(backupId)).leases(tenant);
  }

  /** Deletes a backup, or what is left of one that was never completed. */
  public void delete(String backupId) {
    backend.listed().invalidate(requireId(backupId));
    BackupLedger ledger = ledger();
    Optional<String> damage =
        ledger
            .of(backupId)
            .filter(mark -> mark.state() == BackupLedger.State.DAMAGED)
            .map(ledger::detail);
    // A backup that has a mark and no manifest counts as lost.
    ledger.clear(backupId);
    try {
      run(() -> {
        files().delete(backupId, BackupDirectory.MANIFEST);
        files().deleteDirectory(backupId);
      });
    } catch (QuorateException e) {
      damage.ifPresent(detail -> ledger.noteBackup(backupId, BackupLedger.State.DAMAGED, detail));
      throw e;
    }
    // A test may have marked it meanwhile.
    ledger().clear(backupId);
  }

  private BackupDirectory directory(String backupId) {
    String checked = requireId(backupId);
    return new BackupDirectory(files(), checked, this::authenticate);
  }

  /** The pattern keeps paths inside the store. */
  private static String requireId(String backupId) {
    if (!ID.matcher(backupId).matches()) {
      throw QuorateException.invalid(
          "invalid backup id: it has a character other than a-z, 0-9 and -, or is too long");
    }
    return backupId;
  }

  /**
   * Whether an error is about a node's access to the store, not about one backup. The names of
   * error codes are part of the API, so the prefix is stable and covers later codes too.
   */
  public static boolean isOfStore(QuorateException failure) {
    return failure.code().name().startsWith("BACKUP_STORE_");
  }

  /** Whether a file is damaged, or encrypted with a key that this node lacks. */
  public static boolean isUnreadable(QuorateException failure) {
    return failure.code() == ErrorCode.BACKUP_DAMAGED
        || failure.code() == ErrorCode.BACKUP_KEY_UNKNOWN;
  }

  /** Runs a file operation, and maps its failures to error codes. */
  public <T> T access(UncheckedIo.Call<T> work) {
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
  public void run(UncheckedIo.Action action) {
    var _ =
        access(() -> {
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
