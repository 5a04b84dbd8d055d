package io.quorate.cli.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.proto.bytes.Sha256;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/**
 * The values of a prefix.
 *
 * @param digest depends only on the names and values, so an undo returns to an earlier digest
 */
record PrefixState(String digest, Map<String, byte[]> values) {
  static PrefixState of(Map<String, byte[]> values) {
    MessageDigest digest = Sha256.digest();
    new TreeMap<>(values)
        .forEach((name, value) -> {
          digest.update(Sha256.of(name.getBytes(UTF_8)));
          digest.update(Sha256.of(value));
        });
    return new PrefixState(HexFormat.of().formatHex(digest.digest(), 0, 16), values);
  }
}
