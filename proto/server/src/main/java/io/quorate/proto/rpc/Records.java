package io.quorate.proto.rpc;

import com.google.protobuf.UnsafeByteOperations;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.PreconditionFailedException;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Modification;
import io.quorate.v1.KeyValue;

/** Converts records, errors and lifetimes from and to the messages of kv.proto. */
public final class Records {
  private Records() {}

  /** Converts an entry without copying its arrays, which are never modified after the read. */
  public static KeyValue message(Entry entry) {
    KeyValue.Builder message =
        KeyValue.newBuilder()
            .setKey(UnsafeByteOperations.unsafeWrap(entry.key()))
            .setValue(UnsafeByteOperations.unsafeWrap(entry.value()))
            .setModRevision(entry.modRevision())
            .setCreateRevision(entry.createRevision())
            .setVersion(entry.version())
            .setLease(entry.end().leaseId());
    if (entry.end().hasTtl()) {
      message.setExpiresInMs(entry.end().expiresInMs());
    }
    Modification modified = entry.modified();
    if (modified != null) {
      message.setModifiedAtMs(modified.timeMs());
      if (modified.author() != null) {
        message.setModifiedBy(message(modified.author()));
      }
    }
    return message.build();
  }

  public static io.quorate.v1.Author message(Author author) {
    return io.quorate.v1.Author.newBuilder()
        .setUser(author.user())
        .setApiKey(author.apiKeyId())
        .setJob(author.jobId())
        .setExpiry(author.isExpiry())
        .build();
  }

  /** Converts the error of one operation in a batch. */
  public static io.quorate.v1.Error message(QuorateException error) {
    io.quorate.v1.Error.Builder message =
        io.quorate.v1.Error.newBuilder()
            .setCode(error.code().code())
            .setDetail(error.detail())
            .setStatus(error.code().grpcStatus());
    if (error instanceof PreconditionFailedException refusal) {
      message.setCurrentRevision(refusal.currentRevision());
    }
    return message.build();
  }

  /**
   * Validates a put's TTL and lease id.
   *
   * @throws QuorateException TTL_INVALID, or LEASE_NOT_FOUND for an invalid lease id
   */
  public static Lifetime lifetime(long ttlMs, long leaseId) {
    if (ttlMs == 0 && leaseId == 0) {
      return Lifetime.FOREVER;
    }
    if (leaseId < 0) {
      throw ErrorCode.LEASE_NOT_FOUND.error("invalid lease id: it must be less than 2^63");
    }
    if (ttlMs != 0) {
      Lifetime.checkTtl(ttlMs);
    }
    return new Lifetime(ttlMs, leaseId);
  }
}
