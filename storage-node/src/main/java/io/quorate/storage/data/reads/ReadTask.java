package io.quorate.storage.data.reads;

/**
 * A read that runs on a read thread.
 *
 * @param tenantId the tenant that is charged, or the line of its renewals; 0 for several tenants or
 *     an internal read
 * @param cost the estimated work
 * @param work reads and replies
 * @param refusal replies instead when the task is shed; must be quick and must not throw
 */
public record ReadTask(int tenantId, long cost, Runnable work, Runnable refusal)
    implements Runnable {
  @Override
  public void run() {
    work.run();
  }
}
