package io.quorate.cli.bulk;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.cli.CliException;
import io.quorate.proto.etcd.EtcdSnapshotReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.Pattern;

/** The format of an input, detected from its first bytes. */
enum InputFormat {
  GZIP,
  ETCD_SNAPSHOT,
  /** JSON of etcd or Consul. */
  JSON_EXPORT,
  /** An object that does not begin like a record. */
  JSON_MAP,
  /** NDJSON records, and anything unknown, for which the parser of lines reports the error. */
  RECORDS;

  /** How many bytes {@link #of} needs, if the input has that many. */
  static final int HEAD_BYTES = 512;

  /** The error for text that does not even begin as JSON. */
  static final String NOT_A_RECORD =
      "expected {\"key\":…,\"value\":…}; the formats are NDJSON or a JSON array of such records, a JSON object (--map), and the exports of etcd and Consul, but not YAML, CSV or .env (`quorate kv push` reads YAML, .env and properties)";

  private static final Set<String> ETCD_MEMBERS = Set.of("header", "kvs", "count", "more");

  /** The start of a protobuf message with a checksum as field 1 and data as field 2. */
  private static final Pattern ETCD_V2_SNAPSHOT =
      Pattern.compile("\\x08[\\x80-\\xff]{0,4}[\\x00-\\x7f]\\x12");

  /** The magic numbers of zip, zstd, xz and bzip2. */
  private static final Pattern OTHER_COMPRESSION =
      Pattern.compile("PK\\x03\\x04|\\x28\\xb5\\x2f\\xfd|\\xfd7zXZ|BZh[1-9]1AY");

  private static final Pattern OBJECT = Pattern.compile("(\\xef\\xbb\\xbf)?\\s*\\{\\s*\"");
  private static final Pattern RECORD_MEMBER =
      Pattern.compile("(?i)\"(key|value|" + FailureMark.MEMBER + ")\"");

  private static final int TAR_MAGIC_AT = 257;

  /** Detects the format. Fails for a known format that can't be imported, and names it. */
  static InputFormat of(byte[] head, String name) {
    String bytes = new String(head, StandardCharsets.ISO_8859_1);
    if (bytes.startsWith("\u001f\u008b")) {
      return GZIP;
    }
    if (EtcdSnapshotReader.isOne(head)) {
      return ETCD_SNAPSHOT;
    }
    if (ETCD_V2_SNAPSHOT.matcher(bytes).lookingAt()) {
      throw unsupported(
          name,
          "a .snap file of etcd's v2 store; use `etcdctl snapshot save` for v3 keys, and copy v2 keys to v3 first");
    }
    if (bytes.startsWith("ustar", TAR_MAGIC_AT) && bytes.indexOf('\0') > 0) {
      throw unsupported(
          name,
          bytes.startsWith("meta.json\0")
              ? "a snapshot of Consul; use the output of `consul kv export`"
              : "a tar archive; extract the export from it");
    }
    if (OTHER_COMPRESSION.matcher(bytes).lookingAt()) {
      throw unsupported(name, "compressed, but not with gzip; decompress it first");
    }
    return isJsonExport(head) ? JSON_EXPORT : isMap(bytes) ? JSON_MAP : RECORDS;
  }

  private static boolean isMap(String head) {
    return OBJECT.matcher(head).lookingAt() && !RECORD_MEMBER.matcher(head).find();
  }

  private static boolean isJsonExport(byte[] head) {
    try (JsonParser json = new JsonFactory().createParser(head)) {
      JsonToken first = json.nextToken();
      return first == JsonToken.START_ARRAY
          || (first == JsonToken.START_OBJECT
              && json.nextToken() == JsonToken.FIELD_NAME
              && ETCD_MEMBERS.contains(json.currentName()));
    } catch (IOException notJson) {
      return false;
    }
  }

  private static CliException unsupported(String name, String what) {
    return CliException.error(name + " is " + what);
  }
}
