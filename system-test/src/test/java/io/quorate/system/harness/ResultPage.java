package io.quorate.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * A page of the manual that shows measured figures, and the option {@code --write} of the commands
 * that update it. The page is for users: it gets figures, date, command and hardware, but no
 * target, verdict or seed.
 */
public final class ResultPage {
  private static final Pattern CPU_MODEL = Pattern.compile("model name\\s*: (.*)");

  private final Path file;

  @Spec(Spec.Target.MIXEE)
  CommandSpec command;

  @Option(names = "--write", description = "Update the results in the manual.")
  boolean isWritten;

  /** For a file in {@code docs}. */
  public ResultPage(String name) {
    this.file = Distribution.find().root().resolve("docs").resolve(name);
  }

  /** Whether the command was asked to update the page. */
  public boolean isWritten() {
    return isWritten;
  }

  /** When, with which command and on what hardware the figures were measured. */
  public String caption() throws IOException {
    CommandSpec script = command.root();
    String arguments = String.join(" ", script.commandLine().getParseResult().originalArgs());
    Matcher model = CPU_MODEL.matcher(Files.readString(Path.of("/proc/cpuinfo")));
    return "Measured on %s with `%s`, on %s cores%s with JDK %s."
        .formatted(
            LocalDate.now(ZoneOffset.UTC),
            (script.name() + " " + arguments)
                .replaceAll(" --(write|built|(seed|profile|deadline)[ =]\\S+)", ""),
            Runtime.getRuntime().availableProcessors(),
            model.find() ? " (" + model.group(1) + ")" : "",
            Runtime.version().feature());
  }

  /** Prints a text, and with {@code --write} puts it between the page's marks of that name. */
  public void publish(String mark, String text) throws IOException {
    System.out.println("\n" + text + "\n");
    if (isWritten) {
      new MarkedText(file, mark).replace(text);
      System.out.println("wrote " + file);
    }
  }

  /** The same for a table. It replaces all rows, so that the caption holds for each. */
  public void publish(String mark, ResultTable table) throws IOException {
    publish(mark, table.text(caption()));
  }
}
