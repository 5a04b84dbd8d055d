package io.quorate.system.acceptance.released;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.http.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Commands of a release with their results, in pairs of lines:
 *
 * <pre>
 * $ kv put a hello --json => rev /mod_revision
 * 0 /created /mod_revision
 * </pre>
 *
 * The second line has the exit code, and the members that the JSON output must have; of an array
 * "/0" has what any element has. {@code < TEXT} is standard input, with {@code \n} for a line end,
 * or a file's content when it names one. {@code => NAME POINTER} keeps a member for later commands,
 * which say {@code ${NAME}}. For one thread.
 */
final class Transcript {
  private static final Pattern COMMAND =
      Pattern.compile("\\$ (.*?)(?: < (.*?))?(?: => (\\w+) (\\S+))?");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");

  private final Map<String, String> environment;
  private final Map<String, String> variables;

  Transcript(Map<String, String> environment, Map<String, String> variables) {
    this.environment = Map.copyOf(environment);
    this.variables = new HashMap<>(variables);
  }

  /** Runs all commands; returns the transcript as it is now, in the same form. */
  List<String> run(List<String> lines) throws IOException {
    List<String> now = new ArrayList<>();
    for (String line : lines) {
      if (line.startsWith("$ ")) {
        now.add(line);
        now.add(run(line));
      }
    }
    return now;
  }

  private String run(String line) throws IOException {
    Matcher command = COMMAND.matcher(line);
    if (!command.matches()) {
      throw new IllegalArgumentException(line);
    }
    List<String> arguments =
        List.of(command.group(1).split(" ", -1)).stream().map(this::resolve).toList();
    Command.Ended result = Cli.runInProcess(environment, in(command.group(2)), arguments);
    StringBuilder now = new StringBuilder().append(result.exitCode());
    String out = result.out();
    if (out.startsWith("{") || out.startsWith("[")) {
      // Of several lines with an object each, the first.
      JsonNode first = Json.parse(out);
      TreeSet<String> members = new TreeSet<>();
      collect(first, "", members);
      members.forEach(member -> now.append(' ').append(member));
      if (command.group(3) != null) {
        variables.put(command.group(3), first.at(command.group(4)).asText());
      }
    }
    if (result.exitCode() != 0) {
      System.out.println(line + "\n" + result.err());
    }
    return now.toString();
  }

  private String resolve(String word) {
    return VARIABLE
        .matcher(word)
        .replaceAll(match -> Matcher.quoteReplacement(variable(match.group(1))));
  }

  private String variable(String name) {
    String value = variables.get(name);
    if (value == null) {
      throw new IllegalStateException("no command has kept ${" + name + "}");
    }
    return value;
  }

  private byte[] in(@Nullable String text) throws IOException {
    if (text == null) {
      return new byte[0];
    }
    return text.startsWith("${")
        ? Files.readAllBytes(Path.of(resolve(text)))
        : text.replace("\\n", "\n").getBytes(StandardCharsets.UTF_8);
  }

  private static void collect(JsonNode node, String pointer, Set<String> members) {
    if (node.isObject()) {
      node.properties()
          .forEach(member -> {
            String inner = pointer + "/" + member.getKey();
            members.add(inner);
            collect(member.getValue(), inner, members);
          });
    } else if (node.isArray()) {
      node.forEach(element -> collect(element, pointer + "/0", members));
    }
  }
}
