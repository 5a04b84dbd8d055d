package io.quorate.storage.service.api;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.quorate.storage.platform.memory.MemoryAccount;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.quorate.storage.platform.memory.MemoryUse;

/**
 * The accounts for the responses to tenants' direct calls. An account stays only while a call
 * refers to it, so purged tenants leave none. Thread-safe.
 */
final class TenantAccounts {
  private final LoadingCache<Integer, MemoryAccount> accounts;

  TenantAccounts(MemoryBudget budget) {
    accounts =
        Caffeine.newBuilder()
            .weakValues()
            .executor(Runnable::run)
            .build(tenantId -> budget.account(MemoryUse.RESPONSES));
  }

  MemoryAccount of(int tenantId) {
    return accounts.get(tenantId);
  }
}
