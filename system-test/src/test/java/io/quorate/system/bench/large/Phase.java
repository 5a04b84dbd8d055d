package io.quorate.system.bench.large;

import java.util.Locale;

/** The parts of a round that can be chosen, in their order. */
public enum Phase {
  LOAD,
  CRASH,
  REBOOT,
  START,
  BACKUP,
  RESTORE,
  HEAP,
  REQUESTS,
  COLD,
  SNAPSHOT;

  /** Its name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
