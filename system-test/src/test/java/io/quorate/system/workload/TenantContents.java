package io.quorate.system.workload;

import io.quorate.client.Batch;
import io.quorate.client.BatchResult;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.Scan;
import io.quorate.client.ScanRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Random;

/** Fills a tenant, and compares what tenants have. */
public final class TenantContents {
  private static final int BATCH = 500;

  private TenantContents() {}

  /** Writes keys with random values, from a number on. */
  public static void fill(QuorateClient client, int from, int keys, int valueBytes) {
    Random random = new Random(from);
    int step = Math.max(1, Math.min(BATCH, (2 << 20) / (valueBytes + 1)));
    for (int at = from; at < from + keys; at += step) {
      Batch batch = new Batch();
      for (int i = at; i < Math.min(from + keys, at + step); i++) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        batch = batch.put(key(i).getBytes(StandardCharsets.UTF_8), value);
      }
      for (BatchResult result : client.kv().batch(batch)) {
        if (!result.ok()) {
          throw new AssertionError(result.toString());
        }
      }
    }
  }

  public static String key(int number) {
    return String.format(Locale.ROOT, "object/%08d", number);
  }

  /** The number of a tenant's keys, and a digest of them all with their values. */
  public static String of(QuorateClient client) throws NoSuchAlgorithmException {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    long keys = 0;
    Scan rows = client.kv().scan(ScanRequest.prefix("object/".getBytes(StandardCharsets.UTF_8)));
    while (rows.hasNext()) {
      KeyValue row = rows.next();
      digest.update(
          ByteBuffer.allocate(8).putInt(row.key().length).putInt(row.value().length).flip());
      digest.update(row.key());
      digest.update(row.value());
      keys++;
    }
    return keys + " keys " + HexFormat.of().formatHex(digest.digest());
  }
}
