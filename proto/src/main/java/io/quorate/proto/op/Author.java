package io.quorate.proto.op;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;

/**
 * Who made a change. It comes from a verified token or from a job's record, never from a request.
 *
 * <pre>
 * author = user:string apiKeyId:string jobId:varint
 * </pre>
 *
 * @param user the name within the tenant, or {@code tenant/name} for a user of another tenant
 * @param apiKeyId the API key that the user acted with; empty for other credentials
 * @param jobId the revert or restore that the user began; 0 for a request
 */
public record Author(String user, String apiKeyId, long jobId) {
  /** Deletes the keys whose TTL or lease has ended. */
  public static final Author EXPIRY = new Author("", "", 0);

  private static final int MAX_TEXT_BYTES = 2 << 10;

  public boolean isExpiry() {
    return equals(EXPIRY);
  }

  /** An upper bound of its encoded size. */
  public int bytes() {
    return 3 * user.length() + apiKeyId.length() + 16;
  }

  public ByteWriter write(ByteWriter out) {
    return out.string(user).string(apiKeyId).varint(jobId);
  }

  public static Author read(ByteReader in) {
    return new Author(
        in.string("user", MAX_TEXT_BYTES), in.string("API key", MAX_TEXT_BYTES), in.varint());
  }
}
