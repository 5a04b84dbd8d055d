package io.quorate.storage.background.backup.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.quorate.client.admin.BackupInfo;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.files.BackupFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The directory of one backup: the snapshot file of each group, {@code SHA256SUMS} for {@code
 * sha256sum --check}, and {@code manifest.json}. The manifest is written last; without it there is
 * no backup. Methods block.
 */
record BackupDirectory(BackupFiles files, String backupId, Authenticator authenticator) {
  /** Fails unless a manifest is to be believed. */
  interface Authenticator {
    void require(Manifest manifest) throws IOException;
  }

  static final String MANIFEST = "manifest.json";
  private static final String SUMS = "SHA256SUMS";
  static final Pattern PART = Pattern.compile("[a-z0-9][a-z0-9-]{0,127}\\.qsnap");
  private static final Pattern SUM = Pattern.compile("([0-9a-f]{64})  (\\S+)");
  private static final int BUFFER_BYTES = 256 << 10;
  private static final int MAX_MANIFEST_BYTES = 64 << 20;
  private static final int ATTEMPTS = 10;

  /**
   * Writes the checksums and the manifest.
   *
   * @param keys authenticate the manifest
   * @return false if they were there already
   */
  boolean complete(BackupInfo manifest, Map<String, byte[]> sums, MasterKeys keys)
      throws IOException {
    if (isComplete()) {
      // Another leader of meta has completed it already, unless the id is reused.
      if (!read().createdAt().equals(manifest.createdAt())) {
        throw ErrorCode.CONFLICT.error(
            "the store has another backup %s, from a copy of this cluster or from before a rollback of its disks: back up again"
                .formatted(backupId));
      }
      return false;
    }
    Map<String, String> texts = new HashMap<>();
    sums.forEach((file, sum) -> texts.put(file, HexFormat.of().formatHex(sum)));
    byte[] members = ApiJson.MAPPER.writeValueAsBytes(manifest);
    byte[] json = Manifest.sign(manifest, members, texts, keys, signers(manifest, keys));
    StringBuilder lines = new StringBuilder(sum(Sha256.of(json), MANIFEST));
    for (BackupInfo.Part part : manifest.parts()) {
      lines.append(sum(sums.getOrDefault(part.file(), new byte[0]), part.file()));
    }
    // Two leaders may write at once and each overwrite one of the other's files; the last one
    // detects that and retries.
    for (int attempt = 0; attempt < ATTEMPTS && !isComplete(); attempt++) {
      write(SUMS, lines.toString().getBytes(StandardCharsets.UTF_8));
      write(MANIFEST, json);
    }
    var _ = read();
    return true;
  }

  /** The ids of the parts' keys, which differ during a rotation; at least that of the first key. */
  private List<String> signers(BackupInfo manifest, MasterKeys keys) throws IOException {
    Set<String> keyIds = new TreeSet<>();
    for (BackupInfo.Part part : manifest.parts()) {
      try (SeekableByteChannel file = files.open(backupId, part.file())) {
        keyIds.add(Encryption.headerOf(file).keyId());
      }
    }
    keyIds.remove(BackupStore.NO_KEY);
    if (!keys.keyIds().containsAll(keyIds)) {
      throw ErrorCode.BACKUP_KEY_UNKNOWN.error(
          "the parts of backup %s are under the keys %s, of which this node lacks one: give all nodes the same backup.key_file, and run quorate cluster reload"
              .formatted(backupId, String.join(", ", keyIds)));
    }
    return keyIds.isEmpty() ? keys.keyIds().subList(0, 1) : List.copyOf(keyIds);
  }

  void requireSize(String name, long bytes) throws IOException {
    requirePart(name);
    try {
      if (files.size(backupId, name) != bytes) {
        throw damaged(name + " has the wrong size");
      }
    } catch (NoSuchFileException e) {
      throw ErrorCode.BACKUP_STORE_MISMATCH.error(
          "%s lacks %s/%s: check that all nodes have the same store, and that it is mounted"
              .formatted(files, backupId, name),
          e);
    }
  }

  /** Reads and verifies the manifest. */
  BackupInfo read() throws IOException {
    return read(sums()).claimed();
  }

  /**
   * Deletes duplicate or unfinished parts of earlier leaders. Parts of meta stay: another manifest
   * may be about to name one.
   */
  void deleteOtherParts(Set<String> parts) throws IOException {
    for (String name : files.list(backupId)) {
      if (PART.matcher(name.replaceFirst("\\.tmp$", "")).matches()
          && !name.startsWith(CatalogKeys.GROUP)
          && !parts.contains(name)) {
        files.delete(backupId, name);
      }
    }
  }

  /** Whether there is a manifest that matches its checksum. */
  private boolean isComplete() throws IOException {
    try {
      var _ = read();
      return true;
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.BACKUP_NOT_FOUND || e.code() == ErrorCode.BACKUP_DAMAGED) {
        return false;
      }
      throw e;
    }
  }

  private void write(String name, byte[] content) throws IOException {
    try (var file = files.create(backupId, name)) {
      file.write(content);
      file.commit();
    }
  }

  private static String sum(byte[] sha256, String file) {
    return HexFormat.of().formatHex(sha256) + "  " + file + "\n";
  }

  Manifest read(Map<String, String> sums) throws IOException {
    Manifest manifest = readUnauthenticated(sums);
    authenticator.require(manifest);
    return manifest;
  }

  Manifest readUnauthenticated(Map<String, String> sums) throws IOException {
    byte[] json = content(MANIFEST);
    BackupInfo manifest;
    try {
      manifest = ApiJson.MAPPER.readValue(json, BackupInfo.class);
    } catch (JsonProcessingException e) {
      throw damaged(MANIFEST + " is not a valid backup manifest");
    }
    if (manifest.format() > BackupInfo.FORMAT) {
      throw ErrorCode.BACKUP_FORMAT_UNKNOWN.error(
          "backup %s has format %s: restore it with the version of Quorate that made it, or a later one"
              .formatted(backupId, manifest.format()));
    }
    if (!HexFormat.of().formatHex(Sha256.of(json)).equals(sums.get(MANIFEST))) {
      throw damaged(MANIFEST + " fails its checksum");
    }
    if (!backupId.equals(manifest.backupId())) {
      throw damaged("the files are those of backup " + manifest.backupId());
    }
    return new Manifest(manifest, json, sums);
  }

  /** Reads the manifest or the checksum file. */
  private byte[] content(String name) throws IOException {
    try (InputStream in = Channels.newInputStream(files.open(backupId, name))) {
      byte[] content = in.readNBytes(MAX_MANIFEST_BYTES);
      if (content.length == MAX_MANIFEST_BYTES) {
        throw damaged(name + " is too long");
      }
      return content;
    } catch (NoSuchFileException e) {
      if (files.codeOf(e) == ErrorCode.BACKUP_STORE_NOT_FOUND) {
        throw e;
      }
      if (name.equals(SUMS) && content(MANIFEST).length > 0) {
        throw damaged(SUMS + " is missing");
      }
      throw ErrorCode.BACKUP_NOT_FOUND.error(
          "there is no backup " + backupId + "; `quorate backup list` lists them", e);
    }
  }

  void requireSum(String name, Map<String, String> sums, Runnable pause) throws IOException {
    requirePart(name);
    MessageDigest digest = Sha256.digest();
    byte[] buffer = new byte[BUFFER_BYTES];
    try (InputStream in = Channels.newInputStream(files.open(backupId, name))) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        digest.update(buffer, 0, read);
        pause.run();
      }
    } catch (NoSuchFileException e) {
      throw damaged(name + " is missing");
    }
    if (!HexFormat.of().formatHex(digest.digest()).equals(sums.get(name))) {
      throw damaged(name + " fails its checksum");
    }
  }

  Map<String, String> sums() throws IOException {
    byte[] content = content(SUMS);
    Map<String, String> sums = new HashMap<>();
    String lines = new String(content, StandardCharsets.ISO_8859_1);
    if (!lines.endsWith("\n")) {
      throw damaged(SUMS + " is truncated");
    }
    for (String line : lines.lines().toList()) {
      Matcher sum = SUM.matcher(line);
      if (!sum.matches()) {
        throw damaged(SUMS + " is changed");
      }
      sums.put(sum.group(2), sum.group(1));
    }
    return sums;
  }

  private void requirePart(String name) {
    if (!PART.matcher(name).matches()) {
      throw damaged("the manifest lists an invalid file name: " + name);
    }
  }

  private QuorateException damaged(String what) {
    return ErrorCode.BACKUP_DAMAGED.error("backup " + backupId + " can't be used: " + what);
  }
}
