package io.quorate.cli.main;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * {@code REFERENCE.md} is the help of all commands. {@code -Dreference.write=true} writes it again.
 */
final class ReferenceTest {
  private static final Path PAGE = Path.of("REFERENCE.md");

  @Test
  void thePageMatchesTheHelp() throws IOException {
    CommandLine root =
        QuorateCli.commandLine(new Shell(Map.of(), System.in, System.out, System.err, ""));
    root.setHelpFactory(ShortSynopsis::new);
    List<OptionSpec> common = root.getSubcommands().get("whoami").getCommandSpec().options();
    StringBuilder page =
        new StringBuilder(
            "# The commands of the CLI\n\nThis page is generated from `--help`. The options that many commands share are described once,\nunder [whoami](#quorate-whoami).\n");
    appendIndex(root, page);
    append(root, List.copyOf(common), page);
    if (Boolean.getBoolean("reference.write")) {
      Files.writeString(PAGE, page);
    }

    assertThat(PAGE)
        .as("after a change of the help, run: system-test/one -Dreference.write=true ReferenceTest")
        .usingCharset(UTF_8)
        .hasContent(page.toString());
  }

  private static void append(CommandLine command, List<OptionSpec> common, StringBuilder page) {
    CommandSpec spec = command.getCommandSpec();
    List<OptionSpec> own =
        spec.options().stream()
            .filter(option -> !option.hidden())
            .filter(option ->
                spec.name().equals("whoami")
                    || common.stream()
                        .noneMatch(
                            shared -> Arrays.equals(shared.description(), option.description())))
            .toList();
    command
        .getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, help -> help.optionListExcludingGroups(own));
    page.append(
        "\n## %s\n\n```text\n%s\n```\n"
            .formatted(spec.qualifiedName(), command.getUsageMessage().strip()));
    subcommands(command).forEach(sub -> append(sub, common, page));
  }

  private static void appendIndex(CommandLine root, StringBuilder page) {
    page.append("\n| Command | Subcommands |\n|---|---|\n");
    for (CommandLine command : subcommands(root)) {
      List<String> links = subcommands(command).stream().map(ReferenceTest::link).toList();
      page.append("| %s | %s |\n".formatted(link(command), String.join(", ", links)));
    }
  }

  private static String link(CommandLine command) {
    return "[%s](#%s)"
        .formatted(command.getCommandName(), command.getCommandSpec().qualifiedName("-"));
  }

  /** Help whose synopsis names only the required options, and groups of options. */
  private static final class ShortSynopsis extends Help {
    ShortSynopsis(CommandSpec spec, ColorScheme colors) {
      super(spec, colors);
    }

    @Override
    protected Ansi.Text createDetailedSynopsisOptionsText(
        Collection<ArgSpec> done,
        List<OptionSpec> options,
        Comparator<OptionSpec> order,
        boolean clustersFlags) {
      List<OptionSpec> required = options.stream().filter(OptionSpec::required).toList();
      return ansi()
          .text(" [OPTIONS]")
          .concat(super.createDetailedSynopsisOptionsText(done, required, order, clustersFlags));
    }
  }

  private static List<CommandLine> subcommands(CommandLine command) {
    return command.getSubcommands().values().stream()
        .distinct()
        .filter(sub -> !sub.getCommandSpec().usageMessage().hidden())
        .sorted(Comparator.comparing(CommandLine::getCommandName))
        .toList();
  }
}
