package io.quorate.system.fault.inject;

/** A fault that lasts from {@link #inject} to {@link #heal}. Used once, by one thread. */
public interface Fault {

  /** Injects the fault, and returns a description of it and of its target. */
  String inject() throws Exception;

  /**
   * Ends it, so that the cluster can become whole by itself; returns what is worth telling of it,
   * or an empty text. Fails when what the fault must lead to did not come about.
   */
  String heal() throws Exception;
}
