package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every command that a message of nodes and gateways advises exists. */
final class PrintedCommandsTest {
  private static final int FEWEST = 8;

  /** Literals are joined; a value between them stands for itself. */
  private static final Pattern JOINT = Pattern.compile("\"\\s*\\+\\s*\"");

  private static final Pattern VALUE = Pattern.compile("\"\\s*\\+[^\"]*(\\+\\s*\"|;)");
  private static final Pattern ADVICE =
      Pattern.compile("quorate ((?:backup|cluster|job|node)(?: [\\w%-]+)+)");

  @Test
  void exist() throws IOException {
    TreeSet<String> advised = new TreeSet<>();
    for (String module : List.of("storage-node", "gateway", "cluster-model", "server-runtime")) {
      try (Stream<Path> files =
          Files.walk(Distribution.find().root().resolve(module).resolve("src/main/java"))) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          String text = JOINT.matcher(Files.readString(file)).replaceAll("");
          Matcher advice = ADVICE.matcher(VALUE.matcher(text).replaceAll("VALUE "));
          while (advice.find()) {
            advised.add(advice.group(1));
          }
        }
      }
    }
    assertThat(advised).hasSizeGreaterThanOrEqualTo(FEWEST);
    for (String command : advised) {
      List<String> arguments = new ArrayList<>(Arrays.asList(command.split(" ", -1)));
      String name =
          arguments.get(0) + (arguments.get(0).equals("node") ? "" : " " + arguments.get(1));
      arguments.add("--help");
      Command.Ended help = Cli.runInProcess(Map.of(), new byte[0], arguments);
      assertThat(help.out()).as(command + ": " + help.err()).contains("Usage: quorate " + name);
    }
  }
}
