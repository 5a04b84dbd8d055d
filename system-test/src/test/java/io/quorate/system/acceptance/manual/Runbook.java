package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the commands of a page of the manual as its reader would: in a directory that has the
 * launcher as {@code ./quorate} and the cluster as {@code data}, signed in as {@code admin} of the
 * tenants {@code default} and {@code system}.
 *
 * <p>The commands are the lines of the page's {@code sh} blocks. A command that fails fails the
 * test, and a confirmation is given with {@code --yes}. Each command has its own shell, but a
 * command {@code NAME=value} sets a variable for the later ones. A {@code console} block has
 * commands with their {@linkplain RecordedOutput whole outputs}. Not thread-safe.
 */
public final class Runbook implements AutoCloseable {
  private static final Pattern HEADING = Pattern.compile("(#+) (.*)");

  private static final Pattern ASSIGNMENT =
      Pattern.compile("(?s)(?:export )?(\\w+)=(\\S*|\"?\\$\\(.*\\)\"?|\"[^\"]*\"|'[^']*')");
  private static final Pattern ARGUMENT = Pattern.compile("'[^']*'|\\S+");

  /** Commands that need no shell, file or launcher run in this JVM, which saves a second each. */
  private static final Pattern IN_PROCESS =
      Pattern.compile(
          "(\\./)?quorate (?!dev|node|gateway|certs|lock|elect|run )(?!.*(\\w\\.[a-z]|data/))[^|<>$&;\"\\\\#]*");

  /** A comment that states a part of its command's output. */
  private static final Pattern PRINTS = Pattern.compile(" +# prints (.*)");

  /** What a test does in the place of a command. */
  public interface Step {
    void run(String command) throws Exception;
  }

  private final DevCluster cluster;
  private final List<String> lines = new ArrayList<>();
  private final List<Path> pages = new ArrayList<>();
  private final Path directory;
  private final Map<String, String> environment;
  private final Map<String, Callable<String>> placeholders = new LinkedHashMap<>();
  private final Map<Pattern, Step> steps = new LinkedHashMap<>();
  private final StringBuilder output = new StringBuilder();
  private String lastOutput = "";
  private boolean isRecording;

  /** Each page is a path in the checkout, such as {@code docs/operating/OPERATIONS.md}. */
  public Runbook(DevCluster cluster, String... pages) throws Exception {
    this.cluster = cluster;
    Path root = cluster.distribution().root();
    for (String page : pages) {
      this.pages.add(Manual.file(page));
      lines.addAll(Files.readAllLines(Manual.file(page)));
    }
    directory = Files.createTempDirectory(cluster.data(), "reader");
    Files.createSymbolicLink(directory.resolve("quorate"), root.resolve("quorate"));
    Files.createSymbolicLink(directory.resolve("data"), cluster.data());
    environment = cluster.environment();
    environment.put("PATH", root + ":" + System.getenv("PATH"));
    environment.put("XDG_CONFIG_HOME", directory.resolve("config").toString());
    replace("http://127.0.0.1:8080", () -> cluster.url().toString());
    replace("@127.0.0.1:8080", () -> "@" + cluster.url().getAuthority());
    byte[] password = cluster.password().getBytes(StandardCharsets.UTF_8);
    for (String tenant : List.of("system", "default")) {
      List<String> login =
          List.of("login", cluster.url().toString(), "--tenant", tenant, "--password-stdin");
      Cli.runInProcess(environment, password, login).orFail();
    }
  }

  /** The reader's working directory. */
  public Path directory() {
    return directory;
  }

  /** Replaces a placeholder in each command, by a value that is computed at that time. */
  public void replace(String placeholder, Callable<String> value) {
    placeholders.put(placeholder, value);
  }

  /** Runs a step in the place of the page's commands in which the pattern is found. */
  public void instead(String pattern, Step step) {
    steps.put(Pattern.compile(pattern), step);
  }

  /** Compares the output of each command that has a comment {@code # prints} with that comment. */
  public void checkPrints() {
    instead(
        PRINTS.pattern(),
        command -> {
          String expected = PRINTS.matcher(command).results().findFirst().orElseThrow().group(1);
          assertThat(command(PRINTS.matcher(command).replaceFirst("")))
              .as(command)
              .contains(expected);
        });
  }

  /** Runs sections with their subsections, in the given order; returns what the commands print. */
  public String run(String... headings) throws Exception {
    output.setLength(0);
    for (String heading : headings) {
      List<String> commands = commands(heading);
      assertThat(commands).as("the commands below \"%s\"", heading).isNotEmpty();
      for (String command : commands) {
        if (command.startsWith(RecordedOutput.PROMPT)) {
          runRecorded(command.substring(RecordedOutput.PROMPT.length()));
        } else {
          stepFor(command).run(command);
        }
      }
    }
    return output.toString();
  }

  /** The page's second-level headings that have commands below them. */
  public List<String> sections() {
    return lines.stream()
        .filter(line -> line.startsWith("## "))
        .map(line -> line.substring(3))
        .filter(heading -> !commands(heading).isEmpty())
        .toList();
  }

  /** Runs one command, which must succeed; returns its standard output. */
  public String command(String command) throws Exception {
    return attempt(command).orFail().out();
  }

  /** Runs one command, which may fail. */
  public Command.Ended attempt(String command) throws Exception {
    String filled = filled(command);
    Matcher assignment = ASSIGNMENT.matcher(filled);
    if (assignment.matches()) {
      Command.Ended assigned = execute(filled + "\nprintf %s \"$" + assignment.group(1) + '"');
      environment.put(assignment.group(1), assigned.out());
      return assigned;
    }
    Command.Ended ended = execute(filled);
    if (ended.exitCode() == ExitCode.CONFIRMATION_NEEDED) {
      ended = execute(filled.replaceFirst("( +#.*)?$", " --yes"));
    }
    lastOutput = ended.out() + ended.err();
    output.append(lastOutput);
    return ended;
  }

  /** Starts a command that ends with {@code &}. */
  public BackgroundCommand start(String command) throws Exception {
    return BackgroundCommand.start(
        directory,
        environment,
        List.of("bash", "-c", "exec " + filled(command).replaceFirst("&$", "")));
  }

  /** Repeats a command until it succeeds and prints the text, as a reader does who waits for it. */
  public void await(String command, String text) throws InterruptedException {
    Await.until(
        command + " prints " + text,
        Await.PATIENCE,
        () -> {
          Command.Ended ended = attempt(command);
          boolean isDone = ended.exitCode() == ExitCode.OK && ended.out().contains(text);
          return isDone ? Optional.empty() : Optional.of(ended.out() + ended.err());
        });
  }

  /** If a step replaces the command, the page shows the output of that step's last command. */
  private void runRecorded(String command) throws Exception {
    isRecording = true;
    try {
      stepFor(command).run(command);
    } finally {
      isRecording = false;
    }
    String shown = lastOutput;
    for (Map.Entry<String, Callable<String>> placeholder : placeholders.entrySet()) {
      if (placeholder.getKey().contains("127.0.0.1")) {
        shown = shown.replace(placeholder.getValue().call(), placeholder.getKey());
      }
    }
    for (Path page : pages) {
      if (Files.readString(page).contains("\n" + RecordedOutput.PROMPT + command + "\n")) {
        new RecordedOutput(page, command).assertIs(shown);
        return;
      }
    }
    throw new AssertionError("a console block must not be indented: " + command);
  }

  private String filled(String command) throws Exception {
    String filled = command;
    for (Map.Entry<String, Callable<String>> placeholder : placeholders.entrySet()) {
      if (filled.contains(placeholder.getKey())) {
        filled = filled.replace(placeholder.getKey(), placeholder.getValue().call());
      }
    }
    return filled;
  }

  private Step stepFor(String command) {
    return steps.entrySet().stream()
        .filter(step -> step.getKey().matcher(command).find())
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(this::command);
  }

  private Command.Ended execute(String command) throws IOException, InterruptedException {
    if (!isRecording && IN_PROCESS.matcher(command).matches()) {
      Stream<MatchResult> words = ARGUMENT.matcher(command).results().skip(1);
      List<String> arguments = words.map(word -> word.group().replace("'", "")).toList();
      return Cli.runInProcess(environment, new byte[0], arguments);
    }
    // A terminal shows both streams in the order in which they are written.
    String script = (isRecording ? "exec 2>&1\n" : "") + "cd '" + directory + "'\n" + command;
    return Command.run(List.of("bash", "-ec", script), environment, Await.PATIENCE);
  }

  /** The commands between a heading and the next one of the same or a higher level. */
  private List<String> commands(String heading) {
    List<String> commands = new ArrayList<>();
    int level = 0;
    String fence = "";
    String pending = "";
    for (String line : lines) {
      String text = line.strip();
      Matcher found = HEADING.matcher(line);
      if (text.startsWith("```")) {
        fence = fence.isEmpty() ? text : "";
      } else if (fence.isEmpty() && found.matches()) {
        if (found.group(1).length() <= level) {
          break;
        }
        level = level == 0 && found.group(2).equals(heading) ? found.group(1).length() : level;
      } else if (level > 0 && !text.isEmpty() && isCommand(fence, pending + text)) {
        // The indentation of a here-document can matter.
        pending += pending.contains("<<") && !text.equals("EOF") ? line : text;
        if (continues(pending)) {
          pending += "\n";
        } else {
          commands.add(pending);
          pending = "";
        }
      }
    }
    return commands;
  }

  private static boolean isCommand(String fence, String text) {
    return fence.equals("```sh")
        || (fence.equals("```console") && text.startsWith(RecordedOutput.PROMPT));
  }

  private static boolean continues(String command) {
    return command.endsWith("\\")
        || command.endsWith("|")
        || (command.startsWith("for ") && !command.endsWith("done"))
        || (command.contains("<<") && !command.endsWith("\nEOF"));
  }

  /** Stops the cluster, which may have processes that the page's commands started. */
  @Override
  public void close() throws IOException {
    try {
      cluster.stop().orFail();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while stopping " + cluster.data(), e);
    }
  }
}
