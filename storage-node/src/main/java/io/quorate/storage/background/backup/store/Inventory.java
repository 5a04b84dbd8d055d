package io.quorate.storage.background.backup.store;

import io.quorate.model.secret.MasterKeys;
import io.quorate.model.secret.RecordMac;
import io.quorate.proto.admin.ApiJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The files of a store that are accepted although they don't authenticate themselves. Stored, it is
 * a {@link RecordMac} followed by this record as JSON.
 *
 * @param manifests the digests of manifests without a MAC
 * @param unencrypted the ids of backups with unencrypted parts
 * @param archives by an archive's directory, the revision up to which it may be unencrypted
 */
record Inventory(
    int format, Set<String> manifests, Set<String> unencrypted, Map<String, Long> archives) {
  private static final int FORMAT = 1;
  private static final RecordMac MAC = new RecordMac("inventory");

  static final Inventory EMPTY = new Inventory(FORMAT, Set.of(), Set.of(), Map.of());

  Inventory {
    manifests = Collections.unmodifiableSet(new TreeSet<>(manifests));
    unencrypted = Collections.unmodifiableSet(new TreeSet<>(unencrypted));
    archives = Collections.unmodifiableMap(new TreeMap<>(archives));
  }

  static Inventory of(Set<String> manifests, Set<String> unencrypted, Map<String, Long> archives) {
    return new Inventory(FORMAT, manifests, unencrypted, archives);
  }

  Inventory plus(Inventory other) {
    Map<String, Long> revisions = new TreeMap<>(archives);
    other.archives.forEach((directory, last) -> revisions.merge(directory, last, Math::max));
    return of(union(manifests, other.manifests), union(unencrypted, other.unencrypted), revisions);
  }

  private static Set<String> union(Set<String> some, Set<String> others) {
    Set<String> all = new TreeSet<>(some);
    all.addAll(others);
    return all;
  }

  boolean allowsUnencrypted(String directory, String name) {
    return unencrypted.contains(directory)
        || ArchiveNames.lastRevision(name).orElse(Long.MAX_VALUE)
            <= archives.getOrDefault(directory, -1L);
  }

  byte[] encode(MasterKeys keys) {
    byte[] json = ApiJson.encode(this).toByteArray();
    return ByteBuffer.allocate(RecordMac.TAG_BYTES + json.length)
        .put(MAC.sign(keys, json))
        .put(json)
        .array();
  }

  /** Returns empty unless one of the keys authenticates the file, and its format is known. */
  static Optional<Inventory> decode(byte[] file, MasterKeys keys) throws IOException {
    byte[] json = Arrays.copyOfRange(file, Math.min(file.length, RecordMac.TAG_BYTES), file.length);
    return MAC.verify(keys, json, Arrays.copyOf(file, RecordMac.TAG_BYTES)).isPresent()
            && ApiJson.MAPPER.readTree(json).path("format").asInt() == FORMAT
        ? Optional.of(ApiJson.MAPPER.readValue(json, Inventory.class))
        : Optional.empty();
  }
}
