package io.quorate.system.fault.increments;

/** The number of increments that a client may have started. It grows during a run. */
final class IncrementBudget {
  private int begun;
  private int allowed;
  private boolean isClosed;

  IncrementBudget(int begun) {
    this.begun = begun;
  }

  synchronized void raise(int total) {
    allowed = Math.max(allowed, total);
    notifyAll();
  }

  /** Nothing begins any more. */
  synchronized void close() {
    isClosed = true;
    notifyAll();
  }

  /** Waits until one more may begin; false when none will. */
  synchronized boolean begin() throws InterruptedException {
    while (begun >= allowed && !isClosed) {
      wait();
    }
    if (isClosed) {
      return false;
    }
    begun++;
    return true;
  }
}
