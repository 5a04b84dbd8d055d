package io.quorate.client;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.quorate.proto.bytes.RecordText;
import java.util.List;

/**
 * The state of a lease on the server.
 *
 * @param ttlMs the TTL that each keep-alive restores
 * @param remainingMs the remaining TTL
 * @param keys the attached keys in order, up to 1,000; empty unless they were requested
 * @param moreKeys whether more keys are attached than are listed
 */
public record LeaseInfo(
    @JsonFormat(shape = JsonFormat.Shape.STRING) long id,
    long ttlMs,
    long remainingMs,
    List<byte[]> keys,
    boolean moreKeys) {
  public LeaseInfo {
    keys = List.copyOf(keys);
  }

  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
