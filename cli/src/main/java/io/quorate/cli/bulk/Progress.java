package io.quorate.cli.bulk;

import io.quorate.cli.Shell;
import io.quorate.cli.output.StatusLine;
import java.util.Locale;

/**
 * The progress display of an import or an export: messages, and a status line with the progress and
 * the remaining time. The status line appears after a second, and only on a terminal. Thread-safe.
 */
final class Progress {
  private static final long FIRST_MS = 1_000;
  private static final long EVERY_MS = 200;
  private static final int MAX_REJECTIONS = 20;

  private final Shell shell;
  private final StatusLine line;
  private final String verb;

  /** 0 if the input's size is unknown. */
  private final long totalBytes;

  private final long begun = System.nanoTime();
  private long shownAtMs;
  private int rejections;

  Progress(Shell shell, String verb, long totalBytes) {
    this.shell = shell;
    this.line = new StatusLine(shell);
    this.verb = verb;
    this.totalBytes = totalBytes;
  }

  synchronized void update(long records, long bytes) {
    long ms = elapsedMs();
    if (!line.isSeen() || ms < FIRST_MS || ms - shownAtMs < EVERY_MS) {
      return;
    }
    shownAtMs = ms;
    line.show(text(records, bytes, ms));
  }

  private String text(long records, long bytes, long ms) {
    String text =
        String.format(Locale.ROOT, "%s %,d records, %,d/s", verb, records, records * 1_000 / ms);
    if (totalBytes <= 0 || bytes <= 0) {
      return text;
    }
    int width = 24;
    int full = (int) Math.min(width, width * bytes / totalBytes);
    long leftSeconds = Math.max(0, (totalBytes - bytes) * ms / bytes / 1_000);
    return "[%s%s] %s%%  %s, %s s left"
        .formatted(
            "#".repeat(full),
            ".".repeat(width - full),
            100 * bytes / totalBytes,
            text,
            leftSeconds);
  }

  /** Clears the status line and prints a message. */
  void say(String message) {
    line.clear();
    shell.say(message);
  }

  /** Prints a rejected input line, up to a limit. */
  synchronized void reject(long lineNumber, String why) {
    rejections++;
    if (rejections <= MAX_REJECTIONS) {
      say("line " + lineNumber + ": " + why);
    } else if (rejections == MAX_REJECTIONS + 1) {
      say("more lines are rejected; only the first " + MAX_REJECTIONS + " are shown");
    }
  }

  /** Clears the status line before a result is printed. */
  void clear() {
    line.clear();
  }

  long elapsedMs() {
    return Math.max(1, (System.nanoTime() - begun) / 1_000_000);
  }
}
