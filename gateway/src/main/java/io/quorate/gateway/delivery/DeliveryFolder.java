package io.quorate.gateway.delivery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.gateway.scan.Scanner;
import io.quorate.model.scan.ScanRange;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Entry;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The keys through which the instances of one prefix take turns. The CLI's package {@code delivery}
 * defines their format.
 *
 * @param path {@code deliveries/{PREFIX}/}, with one character for each byte
 */
record DeliveryFolder(int tenantId, String path) {
  private static final byte[] ROOT = "deliveries/{".getBytes(ISO_8859_1);

  /** A larger record is not that of a delivery, and would cost an event loop too much. */
  private static final int MAX_RECORD_BYTES = 64 << 10;

  /** A quick test that a watch must pass before {@link #isWatchedBy} can hold. */
  static boolean isBelowRoot(WatchedKeys keys) {
    byte[] start = keys.start();
    return start.length > ROOT.length && Arrays.equals(start, 0, ROOT.length, ROOT, 0, ROOT.length);
  }

  /** Whether a watch covers exactly one such folder, as that of an instance does. */
  static boolean isWatchedBy(WatchedKeys keys) {
    return isBelowRoot(keys)
        && of(keys).path.indexOf("}/") == keys.start().length - 2
        && Arrays.equals(keys.end(), KeyPrefix.end(keys.start()));
  }

  static DeliveryFolder of(WatchedKeys keys) {
    return new DeliveryFolder(keys.tenantId(), new String(keys.start(), ISO_8859_1));
  }

  /** The range is reversed, so that the record precedes the reports of the instances. */
  ScanRange range() {
    return ScanRange.ofPrefix(path.getBytes(ISO_8859_1), false, true);
  }

  /** Whether a turn has failed, or has lost its instance. Only a complete scan shows the latter. */
  boolean isHalted(Scanner.Chunk scanned) {
    Map<String, byte[]> values = new HashMap<>();
    for (Entry row : scanned.rows()) {
      values.put(new String(row.key(), ISO_8859_1).substring(path.length()), row.value());
    }
    byte[] json = values.get("record");
    if (json == null || json.length > MAX_RECORD_BYTES) {
      return false;
    }
    try {
      JsonNode record = ApiJson.MAPPER.readTree(json);
      for (JsonNode turn : record.path("turns")) {
        boolean isListed = values.containsKey("instances/" + turn.path("instance").asText());
        if (!turn.path("failure").asText().isEmpty() || (!isListed && !scanned.more())) {
          return true;
        }
      }
      return false;
    } catch (IOException damaged) {
      // The instances report such a key, and neither a revert nor a retry would repair it.
      return false;
    }
  }
}
