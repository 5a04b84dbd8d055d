package io.quorate.storage.data.raft.log;

/** A replica was not started because of log damage. The process keeps running to report it. */
public final class LogDamageException extends RuntimeException {
  private final transient LogDamage damage;

  LogDamageException(LogDamage damage) {
    super(damage.toString());
    this.damage = damage;
  }

  public LogDamage damage() {
    return damage;
  }
}
