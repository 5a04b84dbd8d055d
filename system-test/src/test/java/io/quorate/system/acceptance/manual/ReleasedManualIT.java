package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.OlderBuild;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * A program that follows the last release's manual works with this build, after the upgrade steps
 * of the changelog. The tests of the guides show that, by following that release's pages.
 */
@SlowTest
@Tag(Suite.BASE)
final class ReleasedManualIT {
  /** An upgrade step, as words of the changelog and as the change that it makes to a page. */
  private record Break(String changelog, String page, String before, String after) {}

  private static final List<Break> BREAKS =
      List.of(
          new Break(
              "A push's undo names the changed keys",
              "docs/using/DELIVERY.md",
              "revert --prefix web/ --before 2027",
              "revert --key web/site.conf --before 2027"),
          new Break(
              "A printed command names the context",
              "docs/using/DELIVERY.md",
              "--before 2027-01-05T16:29:44.869Z\n",
              "--before 2027-01-05T16:29:44.869Z --context default@127.0.0.1:8080\n"),
          new Break(
              "A printed command names the context",
              "docs/using/DELIVERY.md",
              "--retry --wait\n",
              "--retry --wait --context default@127.0.0.1:8080\n"));

  @TempDir private static Path manual;

  @BeforeAll
  static void takeTheUpgradeSteps() throws Exception {
    Path root = Distribution.find().root();
    Path archive =
        root.resolve("system-test/src/test/resources/released")
            .resolve(OlderBuild.LAST_RELEASE, "manual.tar.gz");
    List<String> tar = List.of("tar", "-xzf", archive.toString(), "-C", manual.toString());
    Command.run(tar, Map.of(), Await.PATIENCE).orFail();

    String nextRelease = Files.readString(root.resolve("CHANGELOG.md")).split("\n## ", -1)[1];
    for (Break known : BREAKS) {
      assertThat(nextRelease).contains(known.changelog());
      Path page = manual.resolve(known.page());
      String text = Files.readString(page);
      assertThat(text).contains(known.before());
      Files.writeString(page, text.replace(known.before(), known.after()));
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {ManualCommandsTest.class, GuidesIT.class, TutorialIT.class})
  void theCommandsExistAndTheFirstGuidesWork(Class<?> tests) {
    assertPass(tests);
  }

  @LongTest
  @ParameterizedTest
  @ValueSource(
      classes = {
        ConfigureGuideIT.class,
        PythonGuideIT.class,
        JobQueueIT.class,
        ConsumerProjectIT.class,
        SpringGuideIT.class,
        TestServerIT.class,
        GrpcGuideIT.class,
        EtcdGuideIT.class,
        AccessGuideIT.class,
        BackupGuideIT.class,
        NightlyBackupIT.class,
        GroupsGuideIT.class,
        RunbookIT.class,
        ClusterRebuildIT.class
      })
  void theOtherGuidesWork(Class<?> tests) {
    assertPass(tests);
  }

  private static void assertPass(Class<?> tests) {
    var listener = new SummaryGeneratingListener();
    // The build's report gets the result once, from this test.
    var config =
        LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build();
    var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(tests)).build();
    Manual.follow(manual, () -> LauncherFactory.create(config).execute(request, listener));

    TestExecutionSummary summary = listener.getSummary();
    assertAll(
        summary.getFailures().stream()
            .map(failure ->
                () -> {
                  throw failure.getException();
                }));
    assumeTrue(
        summary.getTestsAbortedCount() + summary.getContainersAbortedCount() == 0,
        tests.getSimpleName() + " needs a program that is not installed");
    assertThat(summary.getTestsSucceededCount()).isPositive();
  }
}
