package io.quorate.runtime.admission;

/** Whether a server is admitted, and if not, why. */
public enum Verdict {
  ADMITTED(""),

  /** No later list admits this certificate. */
  REMOVED(
      "its machine was removed from the cluster. Stop its servers and erase it, or run quorate join there with a new token"),

  WITHOUT_KEY(
      "its certificate has no machine key. Run quorate machine renew there, or quorate join --adopt if it was installed by hand"),

  UNKNOWN_KEY(
      "its machine key is not registered for this name and role. Run quorate join there with a new token. If the rejecting server has missed that join, start it with "
          + PeerAdmission.SETTING
          + ": true until it has caught up");

  private final String reason;

  Verdict(String reason) {
    this.reason = reason;
  }

  /** Why the server is rejected, with the remedy. */
  public String reason() {
    return reason;
  }
}
