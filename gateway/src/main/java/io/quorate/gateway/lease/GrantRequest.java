package io.quorate.gateway.lease;

import io.quorate.gateway.json.StrictJson;
import io.quorate.gateway.kv.Lifetimes;
import io.quorate.model.lease.LeaseGrant;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Keys;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Parses the body of {@code POST /v1/leases}. */
final class GrantRequest {
  private long ttlMs;
  private long chosenId;
  private byte @Nullable [] scope;

  private GrantRequest() {}

  /**
   * Reads a whole body.
   *
   * @throws QuorateException INVALID_ARGUMENT, TTL_INVALID, KEY_TOO_LONG
   */
  static LeaseGrant read(byte[] body) {
    return StrictJson.read(body, "a lease", new GrantRequest()::members);
  }

  private LeaseGrant members(StrictJson json) throws IOException {
    json.object(name -> {
      switch (name) {
        case "ttl" -> ttlMs = Lifetimes.ttlMs(json);
        case "id" -> chosenId = chosenId(json);
        case "scope" -> scope = Keys.check(json.bytes());
        default -> throw StrictJson.unknown(name, "ttl, id, scope");
      }
    });
    if (ttlMs == 0) {
      throw ErrorCode.TTL_INVALID.error("'ttl' is missing").withField("ttl");
    }
    return new LeaseGrant(ttlMs, chosenId, scope);
  }

  /** A malformed id in a grant is INVALID_ARGUMENT, not LEASE_NOT_FOUND. */
  private static long chosenId(StrictJson json) throws IOException {
    try {
      return Lifetimes.leaseId(json);
    } catch (QuorateException e) {
      throw ErrorCode.INVALID_ARGUMENT.error(e.detail(), e);
    }
  }
}
