package io.quorate.model.health;

/** The free fractions of a disk below which health reports {@code disk_low}. */
public final class LowDisk {
  public static final double WARNING = 0.10;
  public static final double ERROR = 0.05;

  private LowDisk() {}
}
