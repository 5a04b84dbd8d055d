package io.quorate.cli.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import io.quorate.cli.Shell;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

class HelpTest {
  @TempDir static Path home;

  static Stream<List<String>> commands() {
    List<List<String>> all = new ArrayList<>();
    collect(QuorateCli.commandLine(Shell.ofProcess()), List.of(), all);
    return all.stream();
  }

  private static void collect(CommandLine command, List<String> path, List<List<String>> all) {
    all.add(path);
    command
        .getSubcommands()
        .forEach((name, sub) ->
            collect(sub, Stream.concat(path.stream(), Stream.of(name)).toList(), all));
  }

  @ParameterizedTest
  @MethodSource("commands")
  @SlowTest
  @Tag(Suite.CLIENTS)
  void everyCommandHasHelpWithExamples(List<String> command) {
    String[] args = Stream.concat(command.stream(), Stream.of("--help")).toArray(String[]::new);
    Cli.Result help = new Cli(home).run(args);
    assertThat(help.code()).isZero();
    assertThat(help.err()).isEmpty();
    assertThat(help.out())
        .contains(("Usage: quorate " + String.join(" ", command)).strip())
        .contains("Examples:\n  ")
        .doesNotContain("\u001b");
    assertThat(help.out().lines()).allSatisfy(line -> assertThat(line).hasSizeLessThan(121));
  }

  @Test
  void theQuickListOfCommandsIsThatOfTheWholeParser() {
    assertThat(new Cli(home).run("--help").out())
        .isEqualTo(
            QuorateCli.commandLine(new Shell(Map.of(), System.in, System.out, System.err, ""))
                .getUsageMessage());
  }

  @Test
  void longListsOfCommandsHaveHeadings() {
    assertThat(new Cli(home).run("--help").out())
        .containsSubsequence("Get started:", "  status ", "For operators:", "  cluster ")
        .doesNotContain(CommandHeadings.UNLISTED);
    assertThat(new Cli(home).run("cluster", "--help").out())
        .contains("Look at the cluster:\n  health ")
        .doesNotContain(CommandHeadings.UNLISTED);
  }

  @Test
  void helpIsACommandToo() {
    assertThat(new Cli(home).run("help", "kv", "get").out()).contains("Usage: quorate kv get");
    assertThat(new Cli(home).run("help").out()).contains("Usage: quorate");
  }

  @Test
  void aMisspeltCommandGetsASuggestion() {
    Cli.Result result = new Cli(home).run("kv", "gett", "x");
    assertThat(result.code()).isEqualTo(2);
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).contains("kv get");
  }

  @Test
  void aCommandOfAnotherOneIsFound() {
    assertThat(new Cli(home).run("put", "k", "v").err())
        .isEqualTo("error: unknown command put\nDid you mean: quorate kv put?\n");
    assertThat(new Cli(home).run("get", "k").err()).contains("quorate kv get?");
  }

  @Test
  void noCommandIsAUsageError() {
    Cli.Result result = new Cli(home).run();
    assertThat(result.code()).isEqualTo(2);
    assertThat(result.err()).contains("quorate --help");
  }

  @Test
  void completionScripts() {
    assertThat(new Cli(home).run("completion", "bash").out()).contains("complete -F");
    assertThat(new Cli(home).run("completion", "zsh").out()).startsWith("autoload");
    assertThat(new Cli(home).run("completion", "fish").code()).isEqualTo(2);
  }

  @Test
  void theVersion() {
    assertThat(new Cli(home).run("version").out()).startsWith("quorate ");
  }

  @Test
  void serversAreTheLaunchersBusiness() {
    Cli.Result result = new Cli(home).run("node", "--config", "f");
    assertThat(result.code()).isEqualTo(2);
    assertThat(result.err()).contains("launcher");
  }

  @Test
  void aGuessAtTheClustersStatusLeadsToIt() {
    assertThat(new Cli(home).run("cluster", "status").err())
        .contains("Did you mean: quorate status, or quorate cluster health?");
  }

  @Test
  void aGuessAtTheListOfNodesLeadsToIt() {
    assertThat(new Cli(home).run("node", "list").err()).contains("quorate cluster nodes");
  }
}
