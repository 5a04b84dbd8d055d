package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The result of one operation of a batch.
 *
 * @param status the HTTP status that the operation would have as a single request
 * @param error null on success
 * @param detail the error message
 * @param item the record that a get found
 * @param count the new value of an incremented counter
 */
public record BatchResult(
    int status,
    @Nullable ErrorCode error,
    @Nullable String detail,
    long modRevision,
    long createRevision,
    long version,
    long currentRevision,
    @Nullable KeyValue item,
    long count) {

  /** Creates the result of any operation but an increment. */
  public BatchResult(
      int status,
      @Nullable ErrorCode error,
      @Nullable String detail,
      long modRevision,
      long createRevision,
      long version,
      long currentRevision,
      @Nullable KeyValue item) {
    this(status, error, detail, modRevision, createRevision, version, currentRevision, item, 0);
  }

  public boolean ok() {
    return error == null;
  }
}
