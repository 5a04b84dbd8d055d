package io.quorate.storage.background.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.Cut;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class BackupListingTest {
  private final Map<String, BackupInfo> stored = new HashMap<>();
  private int reads;

  @Test
  void olderDaysAreNotRead() {
    for (int hour = 0; hour < 2_400; hour++) {
      add("acme", "acme", hour);
    }
    BackupInfo first = add("zeta", "zeta", 2_400);
    BackupInfo second = add("acme", "acme", 2_401);

    assertThat(newest("", 3)).hasSize(3).startsWith(second, first);
    assertThat(reads).isEqualTo(2 + 24);
  }

  @Test
  void backupsOfOtherTenantsAreNotRead() {
    BackupInfo own = add("acme-2", "acme-2", 0);
    add("acme", "acme", 1);

    assertThat(newest("acme-2", 10)).containsExactly(own);
    assertThat(reads).isEqualTo(1);
  }

  @Test
  void backupsWhoseIdsLackTheTenantsNameAreFound() {
    String name = "a".repeat(50);
    BackupInfo cut = add(name, name, 0);
    add(name + "b", name + "b", 1);
    BackupInfo ofGroup = add("g1", "system", 2);
    BackupInfo unknownForm = add("", name, 3);

    assertThat(newest(name, 10)).containsExactly(unknownForm, cut);
    assertThat(newest("system", 10)).containsExactly(ofGroup);
  }

  @Test
  void aBackupFromTheFutureIsListedInTheOrderOfTheJobs() {
    BackupInfo first = add("acme", "acme", 1);
    BackupInfo misdated = add("acme", "acme", 5_000_000, 2);
    BackupInfo last = add("acme", "acme", 3);

    assertThat(newest("", 10)).containsExactly(last, misdated, first);
  }

  private List<BackupInfo> newest(String tenant, int limit) {
    return BackupListing.newest(
        List.copyOf(stored.keySet()),
        id -> {
          reads++;
          return Optional.ofNullable(stored.get(id));
        },
        tenant,
        limit);
  }

  private BackupInfo add(String name, String tenant, int hour) {
    return add(name, tenant, hour, hour);
  }

  private BackupInfo add(String name, String tenant, int hour, long jobId) {
    Instant at = Instant.EPOCH.plus(Duration.ofHours(hour));
    String id =
        BackupId.of(
            name, at.toEpochMilli(), "3f9a1c", jobId, Optional.of(Cut.getDefaultInstance()));
    BackupInfo backup =
        new BackupInfo(
            BackupInfo.FORMAT,
            id,
            "3f9a1c",
            tenant,
            1,
            at.toString(),
            0,
            0,
            false,
            List.of(),
            List.of());
    stored.put(id, backup);
    return backup;
  }
}
