package io.quorate.storage.service.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.platform.memory.MemoryAccount;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Test;

final class TenantAccountsTest {
  @Test
  void anAccountStaysOnlyWhileACallUsesIt() {
    TenantAccounts accounts = new TenantAccounts(new MemoryBudget(64 << 20));
    WeakReference<MemoryAccount> idle = new WeakReference<>(accounts.of(1));
    try (MemoryAccount call = accounts.of(2).child()) {
      call.reserve(100);

      System.gc();

      assertThat(idle.get()).isNull();
      assertThat(accounts.of(2).heldBytes()).isEqualTo(100);
    }
  }
}
