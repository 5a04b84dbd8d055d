package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.proto.error.ErrorCode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The next state of a live map, which readers don't see yet. It starts empty. Not thread-safe. */
final class LiveMapDraft {
  private static final int ESCAPED_BYTES = 0xDC00;

  private final int prefixBytes;
  private final LiveMapOptions bounds;
  private final Map<String, Optional<KeyValue>> changes = new TreeMap<>();
  private LiveMapState base = LiveMapState.EMPTY;
  private long keys;
  private long bytes;

  LiveMapDraft(int prefixBytes, LiveMapOptions bounds) {
    this.prefixBytes = prefixBytes;
    this.bounds = bounds;
  }

  /** Sets a key's record; null deletes the key. */
  void set(byte[] key, @Nullable KeyValue record) {
    String name = name(Arrays.copyOfRange(key, prefixBytes, key.length));
    count(get(name), -1);
    count(record, 1);
    if (record == null && base.get(name) == null) {
      changes.remove(name);
    } else {
      changes.put(name, Optional.ofNullable(record));
    }
  }

  void requireWithinBounds() {
    if (keys > bounds.maxKeys() || bytes > bounds.maxBytes()) {
      throw ErrorCode.RANGE_TOO_LARGE.error(
          "the prefix has more than %s, which is the live map's bound; use a longer prefix, or raise the bound"
              .formatted(
                  keys > bounds.maxKeys()
                      ? bounds.maxKeys() + " keys"
                      : bounds.maxBytes() + " bytes"));
    }
  }

  List<LiveMap.Difference> differencesFrom(LiveMapState shown) {
    Set<String> names = new TreeSet<>(changes.keySet());
    if (!shown.equals(base)) {
      // A new scan does not name the keys that were deleted.
      names.addAll(shown.snapshot().keySet());
    }
    return names.stream()
        .map(name -> new LiveMap.Difference(name, shown.get(name), get(name)))
        .filter(key -> !Arrays.equals(value(key.before()), value(key.after())))
        .toList();
  }

  /** Returns the draft as a state, on which later changes build. */
  LiveMapState commit() {
    base = base.with(changes);
    changes.clear();
    return base;
  }

  private @Nullable KeyValue get(String name) {
    Optional<KeyValue> changed = changes.get(name);
    return changed == null ? base.get(name) : changed.orElse(null);
  }

  private void count(@Nullable KeyValue record, long sign) {
    if (record != null) {
      keys += sign;
      bytes += sign * (record.key().length + record.requireValue().length);
    }
  }

  private static byte @Nullable [] value(@Nullable KeyValue record) {
    return record == null ? null : record.value();
  }

  private static String name(byte[] suffix) {
    String text = new String(suffix, UTF_8);
    if (Arrays.equals(text.getBytes(UTF_8), suffix)) {
      return text;
    }
    StringBuilder escaped = new StringBuilder(suffix.length);
    for (byte next : suffix) {
      escaped.append((char) (next >= 0 ? next : ESCAPED_BYTES + Byte.toUnsignedInt(next)));
    }
    return escaped.toString();
  }
}
