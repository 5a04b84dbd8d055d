package io.quorate.system.acceptance.lock;

/**
 * An acquired lock.
 *
 * @param key that stands for it
 * @param release gives it back
 * @param abandon lets its lease end by itself, as a process does that was killed
 */
record HeldLock(String key, long fencingToken, Ending release, Ending abandon) {
  /** How it ends. */
  interface Ending {
    void run() throws Exception;
  }
}
