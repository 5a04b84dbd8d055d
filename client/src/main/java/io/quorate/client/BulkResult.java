package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a {@link BulkWrite}. Each of its records is written, skipped or rejected.
 *
 * @param skipped the number of keys that existed, for a write with {@link BulkWrite#ifAbsent}
 */
public record BulkResult(int written, int skipped, List<Rejection> rejected) {
  /**
   * Records that were rejected for the same reason, such as a quota. Records of one shard are
   * rejected together, so some of them may succeed in a {@link Batch}.
   *
   * @param records their indexes in the order in which they were added, from 0
   */
  public record Rejection(ErrorCode error, List<Integer> records) {
    public Rejection {
      records = List.copyOf(records);
    }
  }

  public BulkResult {
    rejected = List.copyOf(rejected);
  }

  /** Whether no record was rejected. */
  public boolean ok() {
    return rejected.isEmpty();
  }

  /** Decodes the response to a write with that many records. */
  static BulkResult read(byte[] body, int size) {
    JsonNode json = Json.object(body);
    int written = json.path("written").asInt();
    int skipped = json.path("skipped").asInt();
    int reported = written + skipped;
    List<Rejection> rejected = new ArrayList<>();
    for (JsonNode rejection : json.path("rejected")) {
      List<Integer> records = new ArrayList<>();
      for (JsonNode index : rejection.path("records")) {
        if (!index.isInt() || index.intValue() < 0 || index.intValue() >= size) {
          throw Json.unreadable(new MalformedJsonException("there is no record " + index));
        }
        records.add(index.intValue());
      }
      reported += records.size();
      String code = rejection.path("code").textValue();
      rejected.add(new Rejection(ErrorCodes.of(code, rejection.path("status").asInt()), records));
    }
    if (reported != size) {
      throw Json.unreadable(
          new MalformedJsonException("it reports " + reported + " of " + size + " records"));
    }
    return new BulkResult(written, skipped, rejected);
  }

  /** Corrects the result of a retry: an earlier attempt may have written a rejected record. */
  BulkResult afterUnknown() {
    List<Rejection> corrected = new ArrayList<>(rejected);
    corrected.replaceAll(rejection ->
        rejection.error().precedesDeduplication()
            ? new Rejection(ErrorCode.OUTCOME_UNKNOWN, rejection.records())
            : rejection);
    return new BulkResult(written, skipped, corrected);
  }
}
