package io.quorate.storage;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import org.junit.jupiter.api.Test;

/** The directions between packages, as docs/ARCHITECTURE.md has them. */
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
          .resideOutsideOfPackage(ROOT + "raft.jraft..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("com.alipay..");

  @ArchTest
  static final ArchRule onlyTheImportOfOldLogsKnowsRocksDb =
      noClasses()
          .that()
          .resideOutsideOfPackage(ROOT + "raft.log.legacy")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.rocksdb..");

  @ArchTest
  static final ArchRule logAndTransportKnowNoReplicas =
      noClasses()
          .that()
          .resideInAnyPackage(ROOT + "raft.log..", ROOT + "raft.transport..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(ROOT + "raft", ROOT + "raft.jraft..");

  @ArchTest
  static final ArchRule onlyTheEngineKnowsMapDb =
      noClasses()
          .that()
          .resideOutsideOfPackage(ROOT + "mvcc.mapdb..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.mapdb..");

  @ArchTest
  static final ArchRule onlyTheCompositionRootKnowsImplementations =
      noClasses()
          .that()
          .resideOutsideOfPackages(ROOT + "node..", ROOT + "raft.*..", ROOT + "mvcc.mapdb..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(ROOT + "raft.*..", ROOT + "mvcc.mapdb..", ROOT + "node..");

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
              ".*\\.(StorageNode|StorageNodeMain|AdminResetMain|RecoveryPrompt|\\w+Wiring|package-info)");

  @ArchTest
  static final ArchRule internalServicesPublicApiAndClientsAreIndependent =
      slices().matching(ROOT + "rpc.(*)").should().notDependOnEachOther();

  @ArchTest
  static final ArchRule theStateMachineKnowsNoNetworkAndNoClock =
      noClasses()
          .that()
          .resideInAnyPackage(ROOT + "apply..", ROOT + "command..", ROOT + "mvcc..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.vertx..", "io.netty..", "java.time..", "java.util.random..", ROOT + "rpc..");

  @ArchTest
  static final ArchRule theCatalogAndTheAutopilotArePure =
      noClasses()
          .that()
          .resideInAnyPackage(ROOT + "catalog..", ROOT + "admin..", ROOT + "controller.autopilot..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.vertx..", "java.nio.file..", ROOT + "group..", ROOT + "rpc..");

  @Test
  void plannersAndPlacementArePure() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.vertx..", "java.nio.file..", "io.quorate.proto.rpc..", "io.quorate.proto.grpc..")
        .check(
            new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.quorate.proto.plan", "io.quorate.proto.placement"));
  }

  @ArchTest
  static final ArchRule packagesHaveNoCycles =
      slices().matching("io.quorate.storage.(**)").should().beFreeOfCycles();
}
