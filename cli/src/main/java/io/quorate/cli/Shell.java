package io.quorate.cli;

import io.quorate.proto.bytes.ControlCharacters;
import io.quorate.proto.file.TextFile;
import java.io.BufferedOutputStream;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The process environment: standard streams, variables, and which streams are terminals. Commands
 * access them only through this record, so that tests can simulate a user or a pipe.
 *
 * <p>Commands write through {@link #out}, {@link #err} and {@link #say}, which escape control
 * characters, or through {@link #data}.
 *
 * @param stdout for results, buffered: flushed when the command ends
 * @param stderr for everything else
 * @param terminals the file descriptors that are terminals, such as {@code "012"}
 */
public record Shell(
    Map<String, String> env,
    InputStream in,
    PrintStream stdout,
    PrintStream stderr,
    String terminals) {
  private static final int OUT_BUFFER_BYTES = 64 << 10;

  /**
   * Returns the shell of this process. The launcher passes which streams are terminals, because
   * Java can't detect that for each stream.
   */
  public static Shell ofProcess() {
    PrintStream out =
        new PrintStream(
            new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), OUT_BUFFER_BYTES),
            false,
            StandardCharsets.UTF_8);
    PrintStream err =
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
    return new Shell(System.getenv(), System.in, out, err, System.getProperty("quorate.tty", ""));
  }

  /** Restores the user's locale for a child process; the launcher may have overridden it. */
  public static void restoreLocale(Map<String, String> environment) {
    String locale = System.getProperty("quorate.locale");
    if (locale != null) {
      environment.put("LC_ALL", locale);
    }
  }

  /**
   * Prepares a user's shell command.
   *
   * @param toStderr whether its output goes to stderr, because a program reads stdout
   */
  public static ProcessBuilder script(String command, boolean toStderr) {
    return new ProcessBuilder("sh", "-c", toStderr ? "exec >&2; " + command : command);
  }

  /** Returns an environment variable, if it is set and not empty. */
  public Optional<String> variable(String name) {
    return Optional.ofNullable(env.get(name)).filter(value -> !value.isEmpty());
  }

  public boolean inIsTerminal() {
    return terminals.indexOf('0') >= 0;
  }

  public boolean outIsTerminal() {
    return terminals.indexOf('1') >= 0;
  }

  public boolean errIsTerminal() {
    return terminals.indexOf('2') >= 0;
  }

  /** Whether to use colours on stdout. */
  public boolean colour() {
    return outIsTerminal() && variable("NO_COLOR").isEmpty() && !"dumb".equals(env.get("TERM"));
  }

  public TextOutput out() {
    return new TextOutput(stdout);
  }

  public TextOutput err() {
    return new TextOutput(stderr);
  }

  /** Returns stdout for bytes that a script asks for. Only a terminal gets them escaped. */
  public PrintStream data() {
    return outIsTerminal() ? out() : stdout;
  }

  /** Prints a message to stderr, on one line. A leading line feed gives a blank line before it. */
  public void say(String message) {
    int start = message.startsWith("\n") ? 1 : 0;
    err().println(message.substring(0, start) + ControlCharacters.escape(message.substring(start)));
  }

  /** Warns if an option has no effect. It is not an error, since scripts may pass it. */
  public void warnIfIgnored(boolean isIgnored, String option, String reason) {
    if (isIgnored) {
      say("warning: " + option + " is ignored: " + reason);
    }
  }

  /** Quotes a word for a POSIX shell, if it needs that. */
  public static String quoted(String word) {
    return word.matches("[A-Za-z0-9_./:,+=@-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  /** Whether a file argument is {@code -}, which stands for standard input or output. */
  public static boolean isStream(Path file) {
    return file.toString().equals("-");
  }

  /** Reads a text file, or standard input for {@code -}. */
  public String readText(Path file) throws IOException {
    return isStream(file) ? TextFile.decode("", in.readAllBytes()) : TextFile.read(file);
  }

  /**
   * Reads a password or an API key from the first line of a file, or of standard input for {@code
   * -}.
   */
  public String readSecret(Path file) throws IOException {
    return PrivateFiles.firstLine(readText(file));
  }

  /** Returns the console for prompts; null unless the session is interactive. */
  public @Nullable Console console() {
    return inIsTerminal() ? System.console() : null;
  }

  /** {@code $XDG_CONFIG_HOME/quorate}, by default under the home directory. */
  public Path configDirectory() {
    Path base =
        variable("XDG_CONFIG_HOME")
            .map(Path::of)
            .filter(Path::isAbsolute)
            .orElseGet(() -> home().resolve(".config"));
    return base.resolve("quorate");
  }

  private Path home() {
    return Path.of(variable("HOME").orElseGet(() -> System.getProperty("user.home")));
  }
}
