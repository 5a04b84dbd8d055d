package io.quorate.client;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.proto.bytes.RecordText;

/**
 * The leader of an election.
 *
 * @param fencingToken higher than that of every earlier leader
 * @param value the value that the leader proclaims
 * @param modRevision the revision at which that value was written
 */
public record Leader(
    @JsonProperty("lease") @JsonFormat(shape = JsonFormat.Shape.STRING) long leaseId,
    long fencingToken,
    byte[] value,
    long modRevision) {
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
