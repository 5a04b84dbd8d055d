package io.quorate.proto.op;

import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.error.QuorateException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * Deduplication id of a write, the same on every retry: 128 bits of a hash of the tenant, the
 * user's idempotency key (an {@code Idempotency-Key}, a gRPC {@code request_id}) and the write's
 * position in the request. Collisions can't be found, nor can the id of another tenant be forged.
 */
public record RequestId(long high, long low) {

  /**
   * Validates an idempotency key.
   *
   * @param name the header or field that carried it
   * @throws QuorateException INVALID_ARGUMENT
   */
  public static void requireKey(String key, String name) {
    boolean isPrintable = key.chars().allMatch(c -> c > ' ' && c < 0x7F);
    if (key.isEmpty() || key.length() > Limits.MAX_IDEMPOTENCY_KEY || !isPrintable) {
      throw QuorateException.invalid(
          "%s must be 1 to %s printable ASCII characters and no spaces"
              .formatted(name, Limits.MAX_IDEMPOTENCY_KEY));
    }
  }

  /** An id for a further record about the same write, which no client's key yields. */
  public RequestId derived(long part) {
    ByteBuffer hash =
        ByteBuffer.wrap(
            Sha256.digest()
                .digest(ByteBuffer.allocate(24).putLong(high).putLong(low).putLong(part).array()));
    return new RequestId(hash.getLong(), hash.getLong());
  }

  /**
   * The id of one write of a request.
   *
   * @param key the user's idempotency key
   * @param part distinguishes the request's writes; 0 if there is only one
   */
  public static RequestId of(int tenantId, String key, long part) {
    MessageDigest sha256 = Sha256.digest();
    sha256.update(ByteBuffer.allocate(12).putInt(tenantId).putLong(part).flip());
    ByteBuffer hash = ByteBuffer.wrap(sha256.digest(key.getBytes(StandardCharsets.UTF_8)));
    return new RequestId(hash.getLong(), hash.getLong());
  }
}
