package io.quorate.storage.background.cut;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Rate limit on the time for which groups are held, by the generic cell rate algorithm. A tenant
 * may hold a group for a tenth of the time. All tenants together may hold it for a quarter, so that
 * one of them cannot use up the others' share. Backups of all keys have a tenth of their own, and
 * so have periodic cuts. A hold is charged in full when it begins, and the unused part is refunded.
 * Thread-safe.
 */
final class HoldLimiter {
  /** Stands for the tenant of periodic cuts. */
  static final int PERIODIC = -2;

  private static final int ALL_TENANTS = -1;
  private static final int TENANT_FACTOR = 10;
  private static final int ALL_TENANTS_FACTOR = 4;

  /** How far an account may be in debt when a hold begins: 300 ms of holds for a tenant. */
  private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(3);

  private record Account(String groupId, int tenantId) {}

  /** The monotonic time at which an account is free of debt; such accounts are removed. */
  private final Map<Account, Long> paidAtNanos = new HashMap<>();

  private long sweptAtNanos;

  HoldLimiter(long nowNanos) {
    this.sweptAtNanos = nowNanos;
  }

  /** Charges a hold, unless the limit is reached. */
  synchronized boolean tryAcquire(String groupId, int tenantId, long holdNanos, long nowNanos) {
    if (nowNanos - sweptAtNanos > BURST_NANOS) {
      sweptAtNanos = nowNanos;
      paidAtNanos.values().removeIf(paidAt -> paidAt - nowNanos <= 0);
    }
    if (waitNanos(groupId, tenantId, nowNanos) > 0) {
      return false;
    }
    charge(groupId, tenantId, holdNanos, nowNanos);
    return true;
  }

  /** The time until the limit allows a hold. */
  synchronized long waitNanos(String groupId, int tenantId, long nowNanos) {
    long shared = tenantId > 0 ? debt(new Account(groupId, ALL_TENANTS), nowNanos) : 0;
    long own = debt(new Account(groupId, tenantId), nowNanos);
    return Math.max(0, Math.max(own, shared) - BURST_NANOS);
  }

  synchronized void refund(String groupId, int tenantId, long unusedNanos, long nowNanos) {
    charge(groupId, tenantId, -unusedNanos, nowNanos);
  }

  private void charge(String groupId, int tenantId, long nanos, long nowNanos) {
    add(new Account(groupId, tenantId), nanos * TENANT_FACTOR, nowNanos);
    if (tenantId > 0) {
      add(new Account(groupId, ALL_TENANTS), nanos * ALL_TENANTS_FACTOR, nowNanos);
    }
  }

  private void add(Account account, long nanos, long nowNanos) {
    paidAtNanos.put(account, nowNanos + debt(account, nowNanos) + nanos);
  }

  private long debt(Account account, long nowNanos) {
    return Math.max(0, paidAtNanos.getOrDefault(account, nowNanos) - nowNanos);
  }
}
