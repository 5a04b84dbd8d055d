package io.quorate.system.fault.inject;

/** A fault can't start, because an overlapping fault holds its possible targets. */
public final class NoVictimException extends Exception {
  private static final long serialVersionUID = 1L;

  NoVictimException(String why) {
    super(why);
  }
}
