package io.quorate.gateway.batch;

/**
 * Limits on the operations that one event loop buffers for storage nodes.
 *
 * @param groupOperations operations that may be queued for one group; more get a 503
 * @param groupBytes total bytes of those operations
 * @param tenantOperations operations of one tenant that may be queued or in flight, over all
 *     groups; more get a 429, so that a noisy tenant does not fill the queues of the others
 * @param tenantBytes most bytes of one tenant's large writes in flight; further writes are queued,
 *     and fewer are admitted when storage nodes are slow
 */
public record BatchLimits(
    int groupOperations, long groupBytes, int tenantOperations, long tenantBytes) {
  public static final BatchLimits DEFAULTS = new BatchLimits(8_192, 32L << 20, 4_096, 8L << 20);
}
