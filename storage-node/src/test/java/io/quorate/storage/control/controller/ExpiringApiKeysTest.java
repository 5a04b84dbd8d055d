package io.quorate.storage.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.ApiKeyRecord;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ExpiringApiKeysTest {
  private static final long DAY_MS = 86_400_000;
  private static final long NOW_MS = 1_000 * DAY_MS;
  private static final TenantDirectory TENANTS =
      TenantDirectory.of(
          CatalogView.newBuilder()
              .addTenants(TenantRecord.newBuilder().setTenantId(2).setName("shop"))
              .build());

  private final NavigableMap<String, CatalogRecord> catalog = new TreeMap<>();
  private final ExpiringApiKeys expiring = new ExpiringApiKeys();

  private void add(String id, int ageDays, int leftDays, boolean isUsed) {
    ApiKeyRecord key =
        ApiKeyRecord.newBuilder()
            .setKeyId(id)
            .setTenantId(2)
            .setCreatedAtMs(NOW_MS - ageDays * DAY_MS)
            .setExpiresAtMs(NOW_MS + leftDays * DAY_MS)
            .setLastUsedAtMs(isUsed ? NOW_MS : 0)
            .build();
    catalog.put(id, new CatalogRecord(id, key.toByteArray(), 1));
  }

  private int sweep(long monotonicMs) {
    for (int tick = 0; tick < 5; tick++) {
      expiring.tick(
          (after, limit) -> catalog.tailMap(after, false).values().stream().limit(limit).toList(),
          TENANTS,
          NOW_MS,
          monotonicMs);
    }
    return expiring.count();
  }

  @Test
  void usedKeysNearTheirEndCountUntilTheyAreRevoked() {
    for (int i = 0; i < 600; i++) {
      add("a" + i, 70, 20, true);
    }
    add("due", 80, 10, true);
    add("due too", 6, 1, true);
    add("unused", 80, 10, false);
    add("new", 1, 6, true);
    add("expired", 91, -1, true);
    assertThat(sweep(0)).isEqualTo(2);

    catalog.remove("due");
    assertThat(sweep(60_000)).isEqualTo(1);

    expiring.reset();
    assertThat(expiring.count()).isZero();
  }
}
