package io.quorate.storage.cluster.catalog;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.quorate.proto.op.Entry;
import java.nio.charset.StandardCharsets;

/**
 * One record of the catalog as it is stored.
 *
 * @param modRevision for guards: a change based on this record must fail if it was modified since
 */
public record CatalogRecord(String key, byte[] value, long modRevision) {

  /** Converts an entry of the own keys of group {@code meta}. */
  public static CatalogRecord of(Entry entry) {
    return new CatalogRecord(
        new String(entry.key(), StandardCharsets.UTF_8), entry.value(), entry.modRevision());
  }

  /** Decodes the value. A failure is a broken invariant: this version or an older one wrote it. */
  public <T> T parse(Parser<T> parser) {
    try {
      return parser.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw damaged(e);
    }
  }

  IllegalStateException damaged(Exception cause) {
    return new IllegalStateException("catalog record " + key + " is damaged", cause);
  }
}
