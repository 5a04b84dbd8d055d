package io.quorate.gateway.scan;

import static io.quorate.proto.error.QuorateException.invalidField;

import io.quorate.gateway.http.RawQuery;
import io.quorate.model.scan.Folders;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.XxHash64;
import io.quorate.v1.ScanRequest;
import java.util.Objects;

/**
 * The parameters that make a scan list folders, search names, or count.
 *
 * @param contains what a key must contain after the prefix, in lower case; empty for any key
 */
record Listing(Folders folders, byte[] contains, boolean counts) {
  private static final byte[] NOTHING = {};
  static final Listing PLAIN = new Listing(Folders.NONE, NOTHING, false);

  /** Bounds the comparisons for each byte of a key, which run on the event loop. */
  private static final int MAX_PATTERN_BYTES = 128;

  /**
   * Reads the parameters of a scan.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  static Listing of(RawQuery query) {
    byte[] contains = pattern(query, "contains").clone();
    for (int i = 0; i < contains.length; i++) {
      contains[i] = lower(contains[i]);
    }
    int prefixLength = Objects.requireNonNullElse(query.bytes("prefix"), NOTHING).length;
    Listing listing =
        new Listing(
            new Folders(prefixLength, pattern(query, "delimiter")), contains, query.flag("count"));
    boolean isRange = query.bytes("start") != null || query.bytes("end") != null;
    if (listing.hasFolders() && (isRange || query.flag("reverse") || listing.isSearch())) {
      throw invalidField(
          "delimiter", "can't be combined with start, end, reverse, contains or count");
    }
    return listing;
  }

  /** Reads the fields of a scan by gRPC, which has folders but no search. */
  static Listing of(ScanRequest request) {
    if (request.getDelimiter().isEmpty()) {
      return PLAIN;
    }
    if (!request.getStart().isEmpty() || !request.getEnd().isEmpty() || request.getReverse()) {
      throw invalidField("delimiter", "can't be combined with start, end or reverse");
    }
    byte[] delimiter = bounded("delimiter", request.getDelimiter().toByteArray());
    return new Listing(new Folders(request.getPrefix().size(), delimiter), NOTHING, false);
  }

  private static byte[] pattern(RawQuery query, String name) {
    return bounded(name, Objects.requireNonNullElse(query.bytes(name), NOTHING));
  }

  private static byte[] bounded(String name, byte[] pattern) {
    if (pattern.length > MAX_PATTERN_BYTES) {
      throw invalidField(name, "must have at most " + MAX_PATTERN_BYTES + " bytes");
    }
    return pattern;
  }

  boolean hasFolders() {
    return folders.delimiter().length > 0;
  }

  /** Whether the scan reads keys that it does not return. It then reads no values. */
  boolean isSearch() {
    return counts || contains.length > 0;
  }

  boolean isPlain() {
    return !hasFolders() && !isSearch();
  }

  boolean matches(byte[] key) {
    for (int at = folders.prefixLength(); at + contains.length <= key.length; at++) {
      int same = 0;
      while (same < contains.length && lower(key[at + same]) == contains[same]) {
        same++;
      }
      if (same == contains.length) {
        return true;
      }
    }
    return false;
  }

  private static byte lower(byte letter) {
    return letter >= 'A' && letter <= 'Z' ? (byte) (letter - 'A' + 'a') : letter;
  }

  /** Identifies these parameters in page tokens; 0 for a plain scan, as in earlier versions. */
  long fingerprint() {
    if (isPlain()) {
      return 0;
    }
    ByteWriter bytes =
        new ByteWriter(16).u8(counts ? 1 : 0).bytes(folders.delimiter()).bytes(contains);
    return XxHash64.hash(bytes.array(), 0, bytes.size());
  }
}
