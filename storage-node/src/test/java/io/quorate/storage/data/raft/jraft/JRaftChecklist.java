package io.quorate.storage.data.raft.jraft;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * The design note's list of dependencies on JRaft's internals. As an extension, it adds a failed
 * test's entry to the failure, so that the message names the classes that an upgrade affects.
 */
final class JRaftChecklist implements TestExecutionExceptionHandler {
  static final Path SOURCES = Path.of("src/main/java/io/quorate/storage/data/raft/jraft");
  private static final String CORRECTED = "### Behaviour that the adapter corrects";
  private static final String RELIED_ON = "### Internals that the adapter relies on";
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  /**
   * @param test has the form Class#method
   */
  record Dependency(boolean isCorrected, String description, List<String> classes, String test) {}

  static String note() throws IOException {
    return Files.readString(SOURCES.resolve("DESIGN.md"));
  }

  static List<Dependency> dependencies() throws IOException {
    String note = note();
    List<Dependency> all = new ArrayList<>();
    all.addAll(table(note.substring(note.indexOf(CORRECTED)), true));
    all.addAll(table(note.substring(note.indexOf(RELIED_ON)), false));
    return all;
  }

  /** The rows of the first table in a text, without its header. */
  private static List<Dependency> table(String text, boolean isCorrected) {
    return text.lines()
        .dropWhile(line -> !line.startsWith("|"))
        .takeWhile(line -> line.startsWith("|"))
        .skip(2)
        .map(row -> parse(row, isCorrected))
        .toList();
  }

  private static Dependency parse(String row, boolean isCorrected) {
    String[] cells = row.split("\\|", -1);
    List<String> classes = CODE.matcher(cells[2]).results().map(code -> code.group(1)).toList();
    return new Dependency(
        isCorrected, cells[1].strip(), classes, cells[3].replace("`", "").strip());
  }

  static String nameOf(Method test) {
    return test.getDeclaringClass().getSimpleName() + "#" + test.getName();
  }

  static Throwable explain(String test, Throwable failure) throws IOException {
    for (Dependency dependency : dependencies()) {
      if (dependency.test().equals(test)) {
        String classes = String.join(", ", dependency.classes());
        String advice =
            dependency.isCorrected()
                ? "Check whether the workaround in " + classes + " can go."
                : "Adapt " + classes + ".";
        return new AssertionError(
            "This may no longer hold for JRaft: " + dependency.description() + " " + advice,
            failure);
      }
    }
    return failure;
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw explain(nameOf(context.getRequiredTestMethod()), failure);
  }
}
