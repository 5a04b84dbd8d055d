package io.quorate.storage.data.apply.saving;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.data.apply.state.Usage;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The tenants' usage as the attachment of a checkpoint, so that a start need not count the keys.
 * The checkpoint's format version and checksum cover it.
 *
 * <pre>
 *   varint tenants | per tenant: i32 tenant, varint keys, varint bytes, varint keptBytes
 * </pre>
 */
public final class SavedUsage {
  private static final int LEAST_TENANT_BYTES = 7;

  private SavedUsage() {}

  public static byte[] bytes(SortedMap<Integer, Usage> usages) {
    ByteWriter out = new ByteWriter(16 + 16 * usages.size()).varint(usages.size());
    usages.forEach((tenantId, usage) ->
        out.i32(tenantId).varint(usage.keys()).varint(usage.bytes()).varint(usage.keptBytes()));
    return out.toByteArray();
  }

  public static Map<Integer, Usage> parse(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    Map<Integer, Usage> usages = new TreeMap<>();
    int count = in.boundedVarint("tenants", in.remaining() / LEAST_TENANT_BYTES);
    for (int i = 0; i < count; i++) {
      usages.put(in.i32(), new Usage(in.varint(), in.varint(), in.varint()));
    }
    in.end();
    return usages;
  }
}
