package io.quorate.storage.data.apply.write;

import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.apply.state.StoreKeys;

/**
 * Counts the {@link Work} that the commands of a log entry cause, by command and tenant. One
 * command can work for several tenants, as an expiry does. Nothing in the state depends on the
 * counts. On the apply thread.
 */
public final class WorkMeter {
  /** Receives the work of a command, possibly in several parts. */
  public interface Listener {
    Listener NONE = (command, tenantId, work) -> {};

    /**
     * Reports one part.
     *
     * @param tenantId 0 for work of the group itself
     */
    void worked(int command, int tenantId, long work);
  }

  private Listener listener = Listener.NONE;
  private int command;
  private int tenantId;
  private long work;

  /** Begins the command with that index in its entry. */
  public void begin(Listener receiver, int index, int commandTenantId) {
    listener = receiver;
    command = index;
    tenantId = commandTenantId;
    work = Work.OPERATION;
  }

  public void end() {
    report();
    listener = Listener.NONE;
  }

  /** Counts the keys of a range that were listed without their values. */
  public void listed(int rows) {
    work += (long) rows * Work.VISITED_ROW;
  }

  void add(byte[] storeKey, long units) {
    if (!StoreKeys.isOwn(storeKey) && StoreKeys.tenantOf(storeKey) != tenantId) {
      if (tenantId != 0) {
        report();
      }
      tenantId = StoreKeys.tenantOf(storeKey);
    }
    work += units;
  }

  private void report() {
    listener.worked(command, tenantId, work);
    work = 0;
  }
}
