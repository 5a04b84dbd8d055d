package io.quorate.storage.replica;

import io.quorate.storage.group.Expirer;
import io.quorate.storage.group.Group;
import io.quorate.storage.group.Housekeeping;
import io.quorate.storage.metrics.GroupMetrics;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A serving replica, with its background tasks and metrics.
 *
 * @param closing cancels a snapshot that is being written
 */
public record OpenReplica(
    Group group,
    Housekeeping housekeeping,
    Expirer expirer,
    GroupMetrics metrics,
    AtomicBoolean closing)
    implements AutoCloseable {

  @Override
  public void close() {
    closing.set(true);
    housekeeping.close();
    expirer.close();
    metrics.close();
    group.close();
  }
}
