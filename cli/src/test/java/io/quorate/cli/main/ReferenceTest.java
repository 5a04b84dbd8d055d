package io.quorate.cli.main;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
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
    List<OptionSpec> common = root.getSubcommands().get("whoami").getCommandSpec().options();
    StringBuilder page =
        new StringBuilder(
            "# The commands of the CLI\n\nThis page is generated from `--help`. The options that many commands share are described once,\nunder [whoami](#quorate-whoami).\n");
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
            .filter(
                option ->
                    spec.name().equals("whoami")
                        || common.stream()
                            .noneMatch(
                                shared ->
                                    Arrays.equals(shared.description(), option.description())))
            .toList();
    command
        .getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, help -> help.optionListExcludingGroups(own));
    page.append(
        "\n## %s\n\n```text\n%s\n```\n"
            .formatted(spec.qualifiedName(), command.getUsageMessage().strip()));
    command.getSubcommands().values().stream()
        .distinct()
        .filter(sub -> !sub.getCommandSpec().usageMessage().hidden())
        .sorted(Comparator.comparing(CommandLine::getCommandName))
        .forEach(sub -> append(sub, common, page));
  }
}
