package io.quorate.storage.control.job.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupStatus;
import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.Await;
import io.quorate.storage.background.backup.GroupHarness;
import io.quorate.storage.background.backup.files.BackupFiles;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.background.backup.store.BackupId;
import io.quorate.storage.background.backup.store.BackupLedger;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.TestKeys;
import io.quorate.storage.background.backup.survey.StoreSurvey;
import io.quorate.storage.background.backup.survey.SurveyedCluster;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Surveys and tests of a store that is slow or fails. Each survey takes three seconds. */
@Timeout(60)
class SurveyCacheTest {
  private static final String CLUSTER = "c1c2c3c4";
  private static final long NOW_MS = 1_800_000_000_000L;
  private static final String BACKUP = BackupId.of("acme", NOW_MS, CLUSTER, 1, Optional.empty());

  @TempDir Path directory;
  private final AtomicLong monotonicMs = new AtomicLong();
  private BackupStore store;
  private SurveyCache surveys;

  /** Gets the directory of each access to the store. */
  private volatile Consumer<String> onAccess = name -> {};

  @BeforeEach
  void open() throws IOException {
    BackupFiles files = new DirectoryFiles(Files.createDirectory(directory.resolve("store")));
    InvocationHandler observed =
        (proxy, method, arguments) -> {
          onAccess.accept(arguments == null ? "" : arguments[0].toString());
          try {
            return method.invoke(files, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    store =
        new BackupStore(
            (BackupFiles)
                Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {BackupFiles.class}, observed),
            TestKeys.KEY);
    store.keepLedger(() -> NOW_MS);
    surveys =
        new SurveyCache(
            new StoreSurvey(store, BackgroundThrottle.unlimited(), () -> false),
            () ->
                new SurveyedCluster(CLUSTER, List.of(), false, Optional.empty(), Map.of(), NOW_MS),
            status -> List.of(),
            () -> false,
            () -> monotonicMs.addAndGet(3_000));
  }

  private void recordDamage() {
    store.ledger().note(BACKUP, BackupLedger.State.DAMAGED, "a part fails its checksum");
  }

  private List<String> findings() {
    return surveys.last().stream()
        .flatMap(last -> last.findings().stream())
        .map(Finding::getCode)
        .toList();
  }

  @Test
  void aSlowSurveyIsNotRepeatedWithoutNewDamage() {
    recordDamage();
    BackupStatus first = surveys.current();
    assertThat(surveys.current()).isSameAs(first);
  }

  @Test
  void theStatusHasDamageThatWasRecordedAfterASlowSurvey() {
    surveys.surveyForHealth();
    recordDamage();
    assertThat(surveys.current().backups())
        .extracting(BackupCondition::state)
        .containsExactly(BackupCondition.DAMAGED);
  }

  @Test
  void oneSlowSurveyDoesNotLengthenThePause() {
    surveys.surveyForHealth();
    assertThat(surveys.last().orElseThrow().usualMs()).isZero();

    onAccess = name -> monotonicMs.addAndGet(60_000);
    surveys.surveyForHealth();
    assertThat(surveys.last().orElseThrow().usualMs()).isEqualTo(3_000);

    surveys.surveyForHealth();
    assertThat(surveys.last().orElseThrow().usualMs()).isGreaterThan(60_000);
  }

  @Test
  void healthHasAFailedTestAtOnce() {
    surveys.surveyForHealth();
    recordDamage();
    surveys.noticeTest(BACKUP);
    assertThat(findings()).containsExactly("backup_damaged");
  }

  @Test
  void failedSurveysKeepTheStatusForMetricsButNotForRequests() {
    recordDamage();
    BackupStatus known = surveys.current();
    onAccess =
        name -> {
          throw ErrorCode.BACKUP_STORE_DENIED.error("denied");
        };

    surveys.surveyForHealth();

    assertThat(surveys.last().orElseThrow().status()).isEqualTo(known);
    assertThatThrownBy(surveys::current).hasMessageContaining("denied");
    assertThat(findings()).containsExactly("backup_damaged", "backup_status_unknown");
  }

  @Test
  void aNewLeaderReportsRecordedDamageBeforeItExaminesTheArchive() {
    recordDamage();
    List<String> meanwhile = new ArrayList<>();
    onAccess = name -> meanwhile.addAll(name.startsWith("archive.") ? findings() : List.of());
    surveys.surveyForHealth();
    assertThat(meanwhile).contains("backup_damaged");
  }

  @Test
  void aTenantsLongTestsDoNotDelayThatOfAnother() {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    onAccess =
        name -> {
          if (name.equals(BACKUP)) {
            released.join();
          }
        };
    CatalogView.Builder catalog = CatalogView.newBuilder();
    for (int jobId = 1; jobId < 9; jobId++) {
      catalog
          .addJobsBuilder()
          .setJobId(jobId)
          .getBackupTestBuilder()
          .setBackupId(BACKUP)
          .setTenantId(7);
    }
    catalog.addJobsBuilder().setJobId(9).getBackupTestBuilder().setBackupId("other").setTenantId(8);
    BackupTestSteps tests =
        new BackupTestSteps(store, surveys, BackgroundThrottle.unlimited(), () -> false);
    try (Group meta = GroupHarness.emptyGroup("meta", directory.resolve("meta"))) {
      tests.tick(meta, catalog.build());
      Await.until(() -> !tests.results("meta").isEmpty(), 10);
      assertThat(tests.results("meta")).extracting(BackupStep::getJobId).containsExactly(9L);
    } finally {
      tests.stop();
      released.complete(true);
    }
  }
}
