package io.quorate.storage.data.apply.state;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and counts the parts of committed transactions that a replica could not apply. Only a
 * recovery should cause that; without one, it is a bug in locks or leases. This is not replicated
 * state. The apply thread writes, and any thread reads.
 */
public final class DroppedParts {
  private static final Logger LOG = LoggerFactory.getLogger(DroppedParts.class);

  private final String groupId;
  private final AtomicLong count = new AtomicLong();
  private volatile @Nullable DroppedPart last;

  /**
   * One part.
   *
   * @param number the commit number, which clients know as the transaction's id
   * @param stampMs the group's time
   */
  public record DroppedPart(int tenantId, long number, String reason, long stampMs) {}

  public DroppedParts(String groupId) {
    this.groupId = groupId;
  }

  public void add(DroppedPart part) {
    LOG.warn(
        "part of a committed transaction dropped group={} tenant_id={} transaction_id={} reason=\"{}\"",
        groupId,
        part.tenantId(),
        part.number(),
        part.reason());
    count.incrementAndGet();
    last = part;
  }

  public long count() {
    return count.get();
  }

  public Optional<DroppedPart> last() {
    return Optional.ofNullable(last);
  }
}
