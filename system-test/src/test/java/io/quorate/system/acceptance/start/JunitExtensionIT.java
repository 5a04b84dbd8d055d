package io.quorate.system.acceptance.start;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.admin.TenantInfo;
import io.quorate.junit.QuorateServer;
import io.quorate.junit.QuorateTest;
import io.quorate.junit.TestTenant;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Runs tests with {@link QuorateTest} in a JVM of their own, whose server ends with it. */
@SlowTest
@Tag(Suite.CLIENTS)
final class JunitExtensionIT {
  private static final int TESTS = 3;
  @TempDir Path temporary;

  @Test
  void parallelTestsHaveTheirOwnTenantsAndTheServerEndsWithTheJvm() throws Exception {
    assertThat(runExample(Distribution.find().command().get(0)).orFail().out())
        .contains(" " + TESTS + " tests successful");
    Await.untilTrue("the end of the server", () -> temporary.toFile().list().length == 0);
  }

  @Test
  void aMissingProgramIsExplained() throws Exception {
    assertThat(runExample(temporary.resolve("missing").toString()).out())
        .contains("missing: put quorate on the PATH, or set QUORATE_COMMAND");
  }

  @Test
  void aFailedStartShowsTheProgramsOutput() throws Exception {
    Path program =
        Files.writeString(
            temporary.resolve("broken"), "#!/bin/sh\necho no Java found >&2\nexit 1\n");
    assertThat(program.toFile().setExecutable(true)).isTrue();
    assertThat(runExample(program.toString()).out())
        .contains("test-server did not start", "no Java found");
  }

  private Command.Ended runExample(String program) throws Exception {
    Map<String, String> environment = new HashMap<>(Distribution.find().environment());
    environment.put("QUORATE_COMMAND", program);
    environment.put("TMPDIR", temporary.toString());
    String parallel = "-Djunit.jupiter.execution.parallel.";
    return Command.run(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Djunit.platform.execution.listeners.deactivate=io.quorate.*",
            "-Dexample=true",
            parallel + "enabled=true",
            parallel + "mode.default=concurrent",
            parallel + "config.strategy=fixed",
            parallel + "config.fixed.parallelism=" + 2 * TESTS,
            "-cp",
            System.getProperty("java.class.path"),
            "org.junit.platform.console.ConsoleLauncher",
            "execute",
            "--select-class",
            Example.class.getName()),
        environment,
        Await.PATIENCE);
  }

  @QuorateTest
  @EnabledIfSystemProperty(named = "example", matches = "true")
  static final class Example {

    private static final CyclicBarrier ALL_HAVE_WRITTEN = new CyclicBarrier(TESTS);

    @BeforeAll
    static void writeForTheClass(QuorateClient client) {
      client.kv().put("name", "class".getBytes(UTF_8));
    }

    @BeforeEach
    void write(TestTenant tenant) {

      assertThat(tenant.client().kv().get("name")).isEmpty();
      tenant.client().kv().put("name", tenant.name().getBytes(UTF_8));
    }

    @RepeatedTest(TESTS)
    void readsOnlyItsOwnKey(TestTenant tenant) throws Exception {
      ALL_HAVE_WRITTEN.await(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS);
      try (QuorateClient own =
          QuorateClient.builder(tenant.url()).timeout(Await.PATIENCE).build()) {
        own.auth().loginWithApiKey(tenant.token());
        assertThat(own.kv().get("name").orElseThrow().valueText()).isEqualTo(tenant.name());
      }
    }

    @AfterEach
    void stillHasItsTenant(QuorateClient client) {
      assertThat(client.kv().delete("name")).isTrue();
    }

    @AfterAll
    static void onlyTheTenantOfTheClassIsLeft(TestTenant tenant) {

      assertThat(tenant.client().kv().get("name").orElseThrow().valueText()).isEqualTo("class");
      assertThat(QuorateServer.shared().operator().admin().tenants())
          .filteredOn(
              listed -> listed.name().startsWith("test-") && listed.state().equals("active"))
          .extracting(TenantInfo::name)
          .containsExactly(tenant.name());
    }
  }
}
