package io.quorate.model.access;

import io.quorate.proto.bytes.RecordText;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.queue.QueueName;
import java.util.Arrays;
import java.util.Locale;

/** Names the keys of a denied request, which the caller has chosen. Pure. */
final class DeniedKeys {
  /** gRPC sends a message in a header, where each byte can take five. */
  private static final int MAX_SHOWN_BYTES = 200;

  private DeniedKeys() {}

  static String key(byte[] key) {
    return "the key " + quoted(key);
  }

  static String range(byte[] start, byte[] end) {
    if (start.length == 0 && end.length == 0) {
      return "all keys";
    } else if (KeyRange.isOneKey(start, end)) {
      return key(start);
    } else if (Arrays.equals(end, KeyPrefix.end(start))) {
      return "all keys with the prefix " + quoted(start);
    }
    return "all keys from "
        + quoted(start)
        + (end.length == 0 ? " on" : " to before " + quoted(end));
  }

  static String queue(QueueName queue) {
    String kind = queue.kind().name().toLowerCase(Locale.ROOT);
    return "the keys of this %s, which have the prefix %s; an owner can grant them with: quorate role update ROLE --add --%s %s"
        .formatted(kind, quoted(queue.prefix()), kind, quoted(queue.name()));
  }

  private static String quoted(byte[] key) {
    return key.length <= MAX_SHOWN_BYTES
        ? "'" + RecordText.key(key) + "'"
        : "'" + RecordText.key(Arrays.copyOf(key, MAX_SHOWN_BYTES)) + "'...";
  }
}
