package io.quorate.storage;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.Arrays;
import java.util.List;

/** The directions between packages, as docs/internals/ARCHITECTURE.md has them. */
@AnalyzeClasses(packages = "io.quorate.storage", importOptions = ArchitectureTest.MainClasses.class)
class ArchitectureTest {

  /** In either kind of build; ArchUnit's own option knows one directory of test classes. */
  static final class MainClasses implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("/test-classes/");
    }
  }

  private static final String ROOT = "io.quorate.storage.";

  @ArchTest
  static final ArchRule onlyTheRaftAdapterKnowsJRaft =
      noClasses()
          .that()
          .resideOutsideOfPackage(ROOT + "data.raft.jraft..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("com.alipay..");

  @ArchTest
  static final ArchRule onlyTheImportOfOldLogsKnowsRocksDb =
      noClasses()
          .that()
          .resideOutsideOfPackage(ROOT + "data.raft.log.legacy")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.rocksdb..");

  @ArchTest
  static final ArchRule logAndTransportKnowNoReplicas =
      noClasses()
          .that()
          .resideInAnyPackage(ROOT + "data.raft.log..", ROOT + "data.raft.transport..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(ROOT + "data.raft", ROOT + "data.raft.jraft..");

  @ArchTest
  static final ArchRule onlyTheEngineKnowsMapDb =
      noClasses()
          .that()
          .resideOutsideOfPackage(ROOT + "data.mvcc.mapdb..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.mapdb..");

  @ArchTest
  static final ArchRule onlyTheCompositionRootKnowsImplementations =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              ROOT + "node..", ROOT + "data.raft.*..", ROOT + "data.mvcc.mapdb..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(ROOT + "data.raft.*..", ROOT + "data.mvcc.mapdb..", ROOT + "node..");

  /** A class that decides or serves something belongs in the package of its subject. */
  @ArchTest
  static final ArchRule theCompositionRootOnlyWires =
      classes()
          .that()
          .resideInAPackage(ROOT + "node")
          .and()
          .areTopLevelClasses()
          .should()
          .haveNameMatching(
              ".*\\.(StorageNode|StorageNodeMain|AdminResetMain|FoundWithoutMain|NodeDiscoverMain|StoreSummaryMain|RecoveryPrompt|\\w+Wiring|package-info)");

  @ArchTest
  static final ArchRule internalServicesAndPublicApiAreIndependent =
      slices()
          .matching(ROOT + "service.(*)")
          .that(
              DescribedPredicate.describe(
                  "are served", slice -> slice.getNamePart(1).matches("api|internal")))
          .should()
          .notDependOnEachOther();

  @ArchTest
  static final ArchRule servicesDoNotCallOtherNodes =
      noClasses()
          .that()
          .resideInAnyPackage(
              ROOT + "service.api", ROOT + "service.internal", ROOT + "control.catalog")
          .should()
          .dependOnClassesThat()
          .resideInAPackage(ROOT + "cluster.client");

  @ArchTest
  static final ArchRule theStateMachineKnowsNoNetworkAndNoClock =
      noClasses()
          .that()
          .resideInAnyPackage(ROOT + "data.apply..", ROOT + "data.command..", ROOT + "data.mvcc..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.vertx..",
              "io.netty..",
              "java.time..",
              "java.util.random..",
              ROOT + "cluster.rpc..",
              ROOT + "cluster.client..",
              ROOT + "service..");

  @ArchTest
  static final ArchRule theCatalogAndTheAutopilotArePure =
      noClasses()
          .that()
          .resideInAnyPackage(
              ROOT + "cluster.catalog..", ROOT + "control.admin..", ROOT + "control.autopilot..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.vertx..",
              "java.nio.file..",
              ROOT + "data.group..",
              ROOT + "cluster.rpc..",
              ROOT + "cluster.client..",
              ROOT + "service..");

  @ArchTest
  static final ArchRule packagesHaveNoCycles =
      slices().matching("io.quorate.storage.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule theRulesOfJobsArePure =
      noClasses()
          .that(
              DescribedPredicate.describe("change the catalog", ArchitectureTest::usesTransaction))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.vertx..",
              "java.nio.file..",
              ROOT + "data.group..",
              ROOT + "cluster.rpc..",
              ROOT + "cluster.client..");

  private static boolean usesTransaction(JavaClass type) {
    return type.getDirectDependenciesFromSelf().stream()
        .anyMatch(used -> used.getTargetClass().isEquivalentTo(CatalogTransaction.class));
  }

  /** A layer uses only those that come before it. */
  private static final List<String> LAYERS =
      List.of("platform", "data", "cluster", "background", "control", "service", "node");

  @ArchTest
  static void noDependencyRunsUpwards(JavaClasses all) {
    String[] layers = LAYERS.stream().map(layer -> ROOT + layer + "..").toArray(String[]::new);
    classes().should().resideInAnyPackage(layers).check(all);
    for (int i = 0; i < layers.length - 1; i++) {
      noClasses()
          .that()
          .resideInAPackage(layers[i])
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(Arrays.copyOfRange(layers, i + 1, layers.length))
          .check(all);
    }
  }

  /** Other code asks for a job's claims or for its description. */
  @ArchTest
  static final ArchRule onlyAJobsOwnPackageTestsForItsKind =
      noClasses()
          .that()
          .resideOutsideOfPackage(ROOT + "control.job.*")
          .or()
          .resideInAPackage(ROOT + "control.job.step")
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "tests for a kind of job",
                  access ->
                      access
                          .getTarget()
                          .getFullName()
                          .matches(
                              ".*\\.JobRecord\\S*\\.(has(Backup|Overwrite|Revert|Move|Summary)|get(Raising|Restarts|Changing|Steps)\\w*)\\(.*")));
}
