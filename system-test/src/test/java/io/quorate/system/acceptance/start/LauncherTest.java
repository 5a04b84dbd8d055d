package io.quorate.system.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The flags with which the launcher starts a JVM, as that JVM reports them. {@code MaxRAM} and
 * {@code ActiveProcessorCount} stand in for the limits that the JVM reads from a container.
 */
final class LauncherTest {
  private static final Pattern FLAG = Pattern.compile("(\\w+) += (\\S+)");

  @TempDir Path lib;

  @ParameterizedTest
  @CsvSource({
    "node, 16g, 2, '', 24, 384",
    "node, 512m, 2, '', 24, 256",
    "node, 256m, 2, '', 128, 128",
    "node, 16g, 2, -XX:+DisableExplicitGC, 384, 384",
    "node, 16g, 2, -Xmn32m, 384, 384",
    "node, 16g, 2, -Xmx1g, 1024, 1024",
    "node, 16g, 2, -Xms2g, 2048, 2048",
    "node, 16g, 2, -Xms128m -Xmx1g, 128, 1024",
    "node, 2g, 2, -XX:MaxRAMPercentage=75, 1536, 1536",
    "gateway, 2g, 2, '', 24, 512",
    "gateway, 4g, 2, '', 24, 672",
    "gateway, 16g, 1, '', 24, 768",
    "gateway, 16g, 8, '', 24, 1536",
    "gateway, 512g, 8, '', 24, 5120",
    "gateway, 1g, 64, '', 24, 512",
    "gateway, 1g, 64, -Xmx768m, 768, 768"
  })
  void theHeapFollowsTheUsersFlagsOrElseTheLimits(
      String server, String memory, int cores, String options, long initialMb, long maxMb)
      throws Exception {
    String limits = "-XX:MaxRAM=" + memory + " -XX:ActiveProcessorCount=" + cores;
    assertThat(flags(server, limits + " " + options, Map.of()))
        .containsEntry("InitialHeapSize", Long.toString(initialMb << 20))
        .containsEntry("MaxHeapSize", Long.toString(maxMb << 20));
  }

  @ParameterizedTest
  @CsvSource({"node, UseG1GC", "gateway, UseParallelGC", "cli, UseG1GC"})
  void theUsersCollectorWins(String process, String collector) throws Exception {
    Map<String, String> flags = flags(process, "-XX:+" + collector, Map.of());
    assertThat(flags).containsEntry(collector, "true");
    assertThat(flags.get("MaxNewSize")).isNotEqualTo(Long.toString(64 << 20));
  }

  @Test
  void theDefaultIsTheSerialCollectorWithASmallYoungGeneration() throws Exception {
    assertThat(flags("node", "", Map.of()))
        .containsEntry("UseSerialGC", "true")
        .containsEntry("MaxNewSize", Long.toString(64 << 20));
  }

  @ParameterizedTest
  @CsvSource({"node, 16g, 5", "node, 512m, 3", "gateway, 16g, 11"})
  void theRatioOfTheGenerationsLetsTheYoungOneReachItsFullSize(
      String server, String memory, String ratio) throws Exception {
    assertThat(flags(server, "-XX:ActiveProcessorCount=2 -XX:MaxRAM=" + memory, Map.of()))
        .containsEntry("NewRatio", ratio);
  }

  @ParameterizedTest
  @CsvSource({"'', 30000", "-XX:TrimNativeHeapInterval=0, 0"})
  @EnabledOnOs(OS.LINUX)
  void theNativeHeapIsTrimmedUnlessTheUserDecides(String options, String interval)
      throws Exception {
    assertThat(flags("node", "", Map.of("JAVA_TOOL_OPTIONS", options)))
        .containsEntry("TrimNativeHeapInterval", interval);
  }

  @Test
  void theUsersYoungGenerationWins() throws Exception {
    assertThat(flags("node", "-Xmx512m -XX:NewRatio=1", Map.of()))
        .containsEntry("MaxNewSize", Long.toString(256 << 20));
  }

  @Test
  void flagsInTheJvmsOwnVariablesWin() throws Exception {
    assertThat(flags("gateway", "", Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC -Xmx640m")))
        .containsEntry("UseG1GC", "true")
        .containsEntry("MaxHeapSize", Long.toString(640 << 20));
  }

  @Test
  void theCliStartsWithAnInitialHeapAboveItsDefault() throws Exception {
    assertThat(flags("cli", "-Xms512m", Map.of()))
        .containsEntry("MaxHeapSize", Long.toString(512 << 20));
  }

  @ParameterizedTest
  @CsvSource({
    "node, 2, '', 120, 500",
    "gateway, 2, '', 120, 1000",
    "node, 3, '', 120, 2500",
    "gateway, 3, '', 120, 2500",
    "node, 2, -XX:InlineSmallCode=2500, 120, 2500",
    "node, 2, -XX:Tier4InvocationThreshold=9000, 200, 500"
  })
  void serversCompileEarlyAndInlineLittleOnFewCoresUnlessTheUserDecides(
      String server, int cores, String options, String threshold, String inlinedBytes)
      throws Exception {
    assertThat(flags(server, "-XX:ActiveProcessorCount=" + cores + " " + options, Map.of()))
        .containsEntry("Tier3InvocationThreshold", threshold)
        .containsEntry("InlineSmallCode", inlinedBytes);
  }

  @ParameterizedTest
  @CsvSource({
    "'', 0, false",
    "-XX:CompilerThreadPriority=5, 1, true",
    "-XX:ThreadPriorityPolicy=0, 0, true"
  })
  void theUsersThreadPrioritiesReplaceTheDefault(String options, String policy, String isDynamic)
      throws Exception {
    assertThat(flags("node", "", Map.of("JAVA_TOOL_OPTIONS", options)))
        .containsEntry("ThreadPriorityPolicy", policy)
        .containsEntry("UseDynamicNumberOfCompilerThreads", isDynamic);
  }

  @Test
  void compilerFlagsInTheVariablesOfTheJvmOverrideTheDefaults() throws Exception {
    Map<String, String> variables =
        Map.of(
            "JAVA_TOOL_OPTIONS",
            "-XX:InlineSmallCode=2000",
            "_JAVA_OPTIONS",
            "-XX:Tier4InvocationThreshold=9000");
    assertThat(flags("node", "", variables))
        .containsEntry("InlineSmallCode", "2000")
        .containsEntry("Tier3InvocationThreshold", "200");
  }

  @ParameterizedTest
  @CsvSource({"node, storage-node", "run, cli"})
  void theCallersVariablesKeepTheirValues(String process, String module) throws Exception {
    installFakeJava(module, 25, "printf '%s|' \"$root\" \"$log\" \"$server\" \"${native-unset}\"");
    String text = "it's \"$HOME\" *\nexport native=1\n";
    Map<String, String> environment =
        Map.of(
            "JAVA_HOME",
            lib.toString(),
            "QUORATE_LIB",
            lib.toString(),
            "root",
            text,
            "log",
            "",
            "server",
            "db1");
    List<String> command = Distribution.find().command(process, "--config", "unused.yaml");
    assertThat(Command.run(command, environment, Await.PATIENCE).orFail().out())
        .isEqualTo(text + "||db1|unset|");
  }

  @ParameterizedTest
  @CsvSource({"'', true", "-XX:-UseCompactObjectHeaders, false"})
  void serversHaveCompactHeadersUnlessTheUserDecides(String options, String isCompact)
      throws Exception {
    assertThat(flags("node", "", Map.of("JAVA_TOOL_OPTIONS", options)))
        .containsEntry("UseCompactObjectHeaders", isCompact);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "gateway", "cli", "test-server"})
  void aClassArchiveIsUsedWithoutItsMachineCode(String process) throws Exception {
    assertThat(arguments(process, 25, Map.of()))
        .anyMatch(argument -> argument.startsWith("-XX:AOTCache="))
        .containsSubsequence("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching");
  }

  @ParameterizedTest
  @CsvSource({
    "cli, JAVA_TOOL_OPTIONS, -Xshare:off",
    "cli, QUORATE_CLI_OPTS, -XX:ArchiveClassesAtExit=app.jsa",
    "node, QUORATE_NODE_OPTS, -Xshare:auto",
    "node, JDK_JAVA_OPTIONS, @options",
    "gateway, _JAVA_OPTIONS, -XX:SharedArchiveFile=app.jsa",
    "test-server, JAVA_TOOL_OPTIONS, -XX:AOTCache=app.aot"
  })
  void theUsersClassSharingReplacesTheArchive(String process, String variable, String option)
      throws Exception {
    assertThat(arguments(process, 25, Map.of(variable, option)))
        .contains("-cp")
        .noneMatch(argument -> argument.startsWith("-XX:AOTCache="));
  }

  @ParameterizedTest
  @CsvSource({"node, 25, false", "node, 26, true", "gateway, 27, true", "test-server, 26, true"})
  void aJavaThatGuardsFinalFieldsLetsServersChangeThem(String process, int java, boolean hasFlag)
      throws Exception {
    List<String> arguments = arguments(process, java, Map.of());
    assertThat(arguments.contains("--enable-final-field-mutation=ALL-UNNAMED")).isEqualTo(hasFlag);
  }

  @Test
  void theProgramsJvmOptionsDoNotReachTheCli() throws Exception {
    installFakeJava("cli", 25, "echo \"${JAVA_TOOL_OPTIONS-unset}\"");
    Map<String, String> environment =
        Map.of(
            "JAVA_HOME",
            lib.toString(),
            "QUORATE_LIB",
            lib.toString(),
            "JAVA_TOOL_OPTIONS",
            "-Xms8g");
    List<String> command = Distribution.find().command("lock", "job", "--", "java");
    assertThat(Command.run(command, environment, Await.PATIENCE).orFail().out())
        .isEqualTo("unset\n");
  }

  @Test
  void anOlderJavaIsRejected() throws Exception {
    installFakeJava("cli", 21, "echo started");
    Map<String, String> environment =
        Map.of("JAVA_HOME", lib.toString(), "QUORATE_LIB", lib.toString());

    Command.Ended ended =
        Command.run(Distribution.find().command("version"), environment, Await.PATIENCE);

    assertThat(ended.exitCode()).isEqualTo(1);
    assertThat(ended.err()).contains("Java 25 or later is needed");
  }

  /** What a JVM of this version gets from an installation with class archives. */
  private List<String> arguments(String process, int version, Map<String, String> variables)
      throws Exception {
    installFakeJava("cli", version, "printf '%s\\n' \"$@\"");
    Path jars = Files.createDirectory(lib.resolve("lib"));
    Path classes = Files.createDirectory(lib.resolve("classes"));
    for (String module : List.of("storage-node", "gateway", "cli")) {
      Files.createFile(jars.resolve("quorate-" + module + "-1.jar"));
      Files.createFile(classes.resolve("quorate-" + module + "-1.jar.aot"));
    }
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("JAVA_HOME", lib.toString());
    environment.put("QUORATE_LIB", jars.toString());
    List<String> command = Distribution.find().command(process, "--config", "unused.yaml");
    return Command.run(command, environment, Await.PATIENCE).orFail().out().lines().toList();
  }

  /** Makes the directory of jars a Java home too, whose JVM is a line of shell. */
  private void installFakeJava(String module, int version, String script) throws Exception {
    Files.createFile(lib.resolve("quorate-" + module + "-1.jar"));
    Files.writeString(lib.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    Path java = Files.createDirectory(lib.resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\n" + script + "\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
  }

  /** The JVM exits before it loads a class, so the jars can be empty. */
  private Map<String, String> flags(String process, String options, Map<String, String> variables)
      throws Exception {
    for (String module : List.of("storage-node", "gateway", "cli")) {
      Files.writeString(lib.resolve("quorate-" + module + "-1.jar"), "");
    }
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("QUORATE_LIB", lib.toString());
    environment.put(
        "QUORATE_" + process.toUpperCase(Locale.ROOT) + "_OPTS",
        options + " -XX:+PrintFlagsFinal -version");
    List<String> command = Distribution.find().command(process, "--config", "unused.yaml");
    return FLAG.matcher(Command.run(command, environment, Await.PATIENCE).orFail().out())
        .results()
        .collect(Collectors.toMap(flag -> flag.group(1), flag -> flag.group(2), (a, b) -> a));
  }
}
