package io.quorate.storage.data.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.apply.state.UsageShare;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LimitsFileTest {
  private static final int TENANT = 7;
  private static final String VERSION_1 =
      "71756f726174652d6c696d69747320310a1b12050a0163280f320a080728a09c013202100a3206080828b0ea01061a040807100ab0ddcd43";

  @TempDir Path directory;
  private Path file;
  private LimitsFile previous;
  private final UsageLedger previousLedger = new UsageLedger();
  private final UsageLedger ledger = new UsageLedger();
  private final TenantRules rules = new TenantRules(ledger);

  @BeforeEach
  void saveATenantAtItsQuota() {
    file = directory.resolve("limits");
    previous = new LimitsFile(directory, new TenantRules(previousLedger), previousLedger);
    saveWithKeys(10);
  }

  private void saveWithKeys(long keys) {
    UsageTotals.Builder totals = UsageTotals.newBuilder().setSettled(true);
    totals.addTenantsBuilder().setTenantId(TENANT).setKeys(keys);
    previousLedger.answered(Map.of(), totals.build());
    CatalogView.Builder view = CatalogView.newBuilder();
    view.getClusterBuilder().setClusterId("c").setFormatLevel(FormatLevel.OPERATIONS.number());
    TenantRecord.Builder tenant = view.addTenantsBuilder().setTenantId(TENANT).setSuspended(true);
    tenant.setHistoryWindowMs(20_000).getStorageQuotaBuilder().setMaxKeys(10);
    view.addTenantsBuilder().setTenantId(TENANT + 1).setHistoryWindowMs(30_000);
    view.addTenantsBuilder().setTenantId(TENANT + 2).setName("unlimited");
    previous.saveIfChanged(TenantDirectory.of(view.build()));
  }

  private void restart(String clusterId) {
    new LimitsFile(directory, rules, ledger).load(clusterId);
  }

  private Usage usage() {
    return ledger.total("g1", TENANT, UsageShare.NONE);
  }

  @Test
  void theFormatIsStable() throws IOException {
    assertThat(HexFormat.of().formatHex(Files.readAllBytes(file))).isEqualTo(VERSION_1);
  }

  @Test
  void theNextRunKnowsTheLimitsTheLevelAndTheUsageInOtherGroups() {
    restart("c");

    assertThat(rules.historyWindowMs(TENANT)).isEqualTo(20_000);
    assertThat(rules.historyWindowMs(TENANT + 1)).isEqualTo(30_000);
    assertThat(rules.hasAuthors()).isTrue();
    assertThat(usage().keys()).isEqualTo(10);
    assertThat(rules.hasCatalog()).isFalse();
    assertThat(rules.refusalOfRead(TENANT)).as("a suspension may have ended").isNull();
  }

  @Test
  void aTenantThatHasFreedSpaceIsNotRejectedInTheNextRun() {
    saveWithKeys(9);

    restart("c");

    assertThat(usage()).isEqualTo(Usage.NONE);
  }

  @Test
  void nothingIsWrittenWhileOnlyTheUsageChanges() throws IOException {
    Files.delete(file);

    saveWithKeys(11);

    assertThat(file).doesNotExist();
  }

  @Test
  void aSecondQuotaThatATenantReachesIsSavedToo() {
    CatalogView.Builder view = CatalogView.newBuilder();
    view.getClusterBuilder().setClusterId("c");
    view.addTenantsBuilder()
        .setTenantId(TENANT)
        .getStorageQuotaBuilder()
        .setMaxKeys(10)
        .setMaxBytes(500);
    for (long bytes : new long[] {400, 500}) {
      UsageTotals.Builder totals = UsageTotals.newBuilder().setSettled(true);
      totals.addTenantsBuilder().setTenantId(TENANT).setKeys(10).setBytes(bytes);
      previousLedger.answered(Map.of(), totals.build());
      previous.saveIfChanged(TenantDirectory.of(view.build()));
    }

    restart("c");

    assertThat(usage().bytes()).isEqualTo(500);
  }

  @Test
  void theFileOfAnotherClusterIsIgnored() {
    restart("other");

    assertThat(rules.historyWindowMs(TENANT)).isZero();
  }

  @Test
  void aDamagedFileIsIgnored() throws IOException {
    byte[] intact = Files.readAllBytes(file);
    for (int i = 0; i < intact.length; i++) {
      byte[] damaged = intact.clone();
      damaged[i] ^= 1;
      Files.write(file, damaged);

      restart("c");

      assertThat(rules.historyWindowMs(TENANT)).isZero();
    }
  }

  @Test
  void aDeletedTenantsLeasesAreSparedAfterARestart() {
    CatalogView.Builder view = CatalogView.newBuilder();
    view.getClusterBuilder().setClusterId("c").setFormatLevel(FormatLevel.SAFE_DEFAULTS.number());
    view.addTenantsBuilder().setTenantId(TENANT).setRemoveAtMs(1);
    previous.saveIfChanged(TenantDirectory.of(view.build()));

    restart("c");

    assertThat(rules.cannotRenew()).containsExactly(TENANT);
    assertThat(rules.refusalOfRead(TENANT)).isNull();
  }
}
