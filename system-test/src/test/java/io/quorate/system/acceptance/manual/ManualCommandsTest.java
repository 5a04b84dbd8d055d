package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.Shell;
import io.quorate.cli.main.QuorateCli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The manual names only commands and options that exist. Values and missing arguments are not
 * checked, because a sentence can have a placeholder or name just a part of a command.
 */
final class ManualCommandsTest {
  private static final CommandLine QUORATE = QuorateCli.commandLine(Shell.ofProcess());

  /** A command in a code span, which can wrap, or in a line of a code block. */
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?m)(?<=`)(?:\\./)?quorate\\s([^`]+)|(?:^(?:\\$)? *|\\$\\(|[|&;] )(?:\\./)?quorate (.+)");

  /** The names at the start of an option's line in the help. */
  private static final Pattern OPTION = Pattern.compile("(?m)^  (?:(-\\w), |    )(--[a-z][\\w-]*)");

  static List<Path> pages() throws IOException {
    try (Stream<Path> top = Files.list(Manual.file(""));
        Stream<Path> docs = Files.walk(Manual.file("docs"))) {
      return Stream.concat(top, docs).filter(file -> file.toString().endsWith(".md")).toList();
    }
  }

  @ParameterizedTest
  @MethodSource("pages")
  void commandsAndOptionsExist(Path page) throws IOException {
    List<String> commands =
        COMMAND
            .matcher(Files.readString(page).replace("\\\n", " "))
            .results()
            .map(found -> found.group(found.group(1) == null ? 2 : 1))
            .toList();
    assertThat(commands).allSatisfy(ManualCommandsTest::check);
  }

  @Test
  void theOptionsOfTheReferenceExist() throws IOException {
    List<String> commands =
        Stream.of(ManualPage.read("cli/REFERENCE.md").text().split("\n#+ quorate ", -1))
            .skip(1)
            .map(help -> help.split("\n", 2)[0] + options(help))
            .toList();
    assertThat(commands).anyMatch(line -> line.matches("kv delete .*--prefix -y --yes"));
    assertThat(commands).allSatisfy(ManualCommandsTest::check);
  }

  private static String options(String help) {
    return OPTION
        .matcher(help)
        .results()
        .map(names -> (names.group(1) == null ? " " : " " + names.group(1) + " ") + names.group(2))
        .collect(Collectors.joining());
  }

  private static void check(String line) {
    // Quoted text is a value. The arguments end at a shell operator, a comment or "--".
    String arguments =
        line.replaceAll("'[^']*'|\"[^\"]*\"", "VALUE").split("[|&;<>#)]|\\s--\\s", 2)[0];
    CommandLine command = QUORATE;
    for (String word : arguments.strip().split("\\s+", -1)) {
      if (word.matches("--?[a-z].*")) {
        CommandSpec spec = command.getCommandSpec();
        assertThat(word.split("=", 2)[0])
            .matches(
                name ->
                    spec.optionsMap().containsKey(name)
                        || spec.negatedOptionsMap().containsKey(name),
                "an option of " + spec.qualifiedName());
      } else if (command.getSubcommands().containsKey(word)) {
        command = command.getSubcommands().get(word);
      } else if (word.matches("[a-z][a-z-]*")) {
        assertThat(command.<Object>getCommand())
            .as("the command before the argument %s", word)
            .isNotInstanceOfAny(QuorateCli.class, CommandGroup.class);
      }
    }
  }
}
