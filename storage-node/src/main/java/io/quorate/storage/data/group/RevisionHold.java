package io.quorate.storage.data.group;

import io.quorate.storage.data.apply.GroupStateMachine;

/**
 * Keeps a leader from serving while its revision is yet to be raised: until then it would issue
 * revisions that a lost history has issued already. Thread-safe.
 */
public final class RevisionHold {
  private final GroupStateMachine machine;
  private volatile boolean recovering;
  private volatile long floor;

  RevisionHold(GroupStateMachine machine) {
    this.machine = machine;
  }

  /**
   * Holds requests back while the revision is below a floor, except while a tenant is paused: the
   * raise waits for the end of the pause, which takes writes.
   */
  public void below(long revision) {
    floor = revision;
  }

  /** Holds requests back whatever the revision is, or ends that. */
  public void setRecovering(boolean isRecovering) {
    recovering = isRecovering;
  }

  public boolean isRecovering() {
    return recovering;
  }

  public boolean isActive() {
    return recovering
        || (machine.position().revision() < floor && !machine.ownership().hasActivePause());
  }
}
