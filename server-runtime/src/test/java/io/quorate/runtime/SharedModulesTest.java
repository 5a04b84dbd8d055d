package io.quorate.runtime;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** The layers of the modules that the servers share. Maven orders the modules themselves. */
@AnalyzeClasses(
    packages = {
      "io.quorate.proto",
      "io.quorate.client.admin",
      "io.quorate.model",
      "io.quorate.runtime"
    },
    importOptions = SharedModulesTest.MainClasses.class)
final class SharedModulesTest {

  static final class MainClasses implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("/test-classes/");
    }
  }

  @ArchTest
  static final ArchRule packagesHaveNoCycles =
      slices().matching("io.quorate.(*).(*)..").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule protoHasOnlyWhatCrossesAWire =
      classes()
          .that()
          .resideInAPackage("io.quorate.proto..")
          .should()
          .haveNameMatching(
              "io[.]quorate[.]proto[.](admin|auth|bytes|config|error|etcd|frame|grpc|key|op|queue|rpc|tls|vertx)[.].*")
          .orShould()
          .resideInAnyPackage("..proto.file", "..proto.time")
          .because("the last two packages stay only since the released libraries have them");

  @ArchTest
  static final ArchRule plansAndPlacementsDoNoIo =
      noClasses()
          .that()
          .resideInAnyPackage("..model.plan..", "..model.placement..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.vertx..", "java.nio.file..", "..proto.rpc..", "..proto.grpc..");
}
