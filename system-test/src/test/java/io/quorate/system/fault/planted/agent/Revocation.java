package io.quorate.system.fault.planted.agent;

/** Whether an apply thread is revoking a lease, and has left one of its keys behind. */
public final class Revocation {
  private static final ThreadLocal<Revocation> OF_THREAD = ThreadLocal.withInitial(Revocation::new);

  private boolean isInFlight;

  private Revocation() {}

  public static void set(boolean isInFlight) {
    OF_THREAD.get().isInFlight = isInFlight;
  }

  /** True for the first key of a tenant: the group's own rows have tenant 0. */
  public static boolean leaves(byte[] storeKey) {
    Revocation revocation = OF_THREAD.get();
    boolean isOwn = (storeKey[0] | storeKey[1] | storeKey[2] | storeKey[3]) == 0;
    if (isOwn || !revocation.isInFlight) {
      return false;
    }
    revocation.isInFlight = false;
    return true;
  }
}
