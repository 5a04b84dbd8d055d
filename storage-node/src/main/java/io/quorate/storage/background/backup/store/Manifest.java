package io.quorate.storage.background.backup.store;

import io.quorate.client.admin.BackupInfo;
import io.quorate.model.backup.UploadIds;
import io.quorate.model.secret.MasterKeys;
import io.quorate.model.secret.RecordMac;
import io.quorate.proto.bytes.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A manifest as the store has it, before anything in it is believed. Its last member, {@code mac},
 * which earlier versions ignore and don't write, has a {@link RecordMac} in hexadecimal for each
 * key of the parts. So a leaked key can't vouch for parts under a later one. The MACs cover the
 * JSON without that member, followed by the lines of {@code SHA256SUMS} for the parts. Immutable.
 */
final class Manifest {
  private static final RecordMac MAC = new RecordMac("manifest");
  private static final int TAG_DIGITS = 2 * RecordMac.TAG_BYTES;
  private static final Pattern END = Pattern.compile(",\"mac\":\"([0-9a-f]{82,1312})\"}\\z");

  private final BackupInfo claimed;
  private final byte[] covered;
  private final List<byte[]> tags = new ArrayList<>();

  /**
   * Splits a manifest's file.
   *
   * @param sums SHA-256 in hexadecimal, by file name
   */
  Manifest(BackupInfo claimed, byte[] file, Map<String, String> sums) {
    // This charset maps each byte to one character.
    String json = new String(file, StandardCharsets.ISO_8859_1);
    Matcher end = END.matcher(json);
    boolean hasMac = end.find() && end.group(1).length() % TAG_DIGITS == 0;
    StringBuilder text = new StringBuilder(hasMac ? json.substring(0, end.start()) + "}" : json);
    for (BackupInfo.Part part : claimed.parts()) {
      text.append(sums.getOrDefault(part.file(), "")).append("  ").append(part.file()).append('\n');
    }
    this.claimed = claimed;
    this.covered = text.toString().getBytes(StandardCharsets.ISO_8859_1);
    for (int at = 0; hasMac && at < end.group(1).length(); at += TAG_DIGITS) {
      tags.add(HexFormat.of().parseHex(end.group(1), at, at + TAG_DIGITS));
    }
  }

  /** Adds the MACs under some of the keys to the JSON of a manifest. */
  static byte[] sign(
      BackupInfo backup,
      byte[] json,
      Map<String, String> sums,
      MasterKeys keys,
      List<String> keyIds) {
    byte[] covered = new Manifest(backup, json, sums).covered;
    String tag =
        keyIds.stream()
            .map(keyId -> HexFormat.of().formatHex(MAC.sign(keys, keyId, covered)))
            .collect(Collectors.joining());
    String members = new String(json, 0, json.length - 1, StandardCharsets.ISO_8859_1);
    return (members + ",\"mac\":\"" + tag + "\"}").getBytes(StandardCharsets.ISO_8859_1);
  }

  BackupInfo claimed() {
    return claimed;
  }

  boolean hasMac() {
    return !tags.isEmpty();
  }

  /** The keys that the MACs name. */
  List<String> keyIds() {
    return tags.stream().flatMap(tag -> RecordMac.keyIdOf(tag).stream()).toList();
  }

  boolean isAuthentic(MasterKeys keys) {
    return hasMac() && tags.stream().allMatch(tag -> MAC.verify(keys, covered, tag).isPresent());
  }

  /** Identifies the manifest and the checksums of its parts. */
  String digest() {
    return HexFormat.of().formatHex(Sha256.of(covered));
  }

  /**
   * Whether the manifest is well-formed, and agrees with the tenant and the cluster in the backup's
   * id. The encryption of the parts authenticates that id.
   */
  boolean matchesId() {
    if (claimed.tenant() == null
        || claimed.clusterId() == null
        || !isTime(claimed.createdAt())
        || claimed.parts().isEmpty()
        || !claimed.parts().stream()
            .allMatch(part -> part.file() != null && BackupStore.isPartName(part.file()))) {
      return false;
    }
    if (UploadIds.dayMs(claimed.backupId()).isPresent()) {
      return claimed.upload() != null;
    }
    return claimed.upload() == null
        && namesTenantOfId()
        && BackupId.parse(claimed.backupId()).map(id -> id.isOf(claimed.clusterId())).orElse(true);
  }

  /** Whether the backup's id allows the tenant that the manifest names. */
  boolean namesTenantOfId() {
    return BackupId.parse(claimed.backupId())
        .map(id -> id.mayBeOfTenant(claimed.tenant()))
        .orElse(true);
  }

  private static boolean isTime(@Nullable String text) {
    try {
      return text != null && Instant.parse(text).isAfter(Instant.EPOCH);
    } catch (DateTimeParseException noTime) {
      return false;
    }
  }
}
