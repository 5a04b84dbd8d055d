package io.quorate.proto.op;

/**
 * The state of a lease in one group.
 *
 * @param remainingMs the time until it expires unless it is renewed, as of the read
 */
public record LeaseState(long leaseId, long ttlMs, long remainingMs) {}
