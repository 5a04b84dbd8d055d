package io.quorate.cli.apply;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.apply.DefinitionFiles.Declared;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Collects the errors of files, so that one run reports them all. Not thread-safe. */
final class ApplyErrors {
  private static final int MAX_ERRORS = 50;

  private final Set<String> messages = new LinkedHashSet<>();
  private int count;

  /** The cluster's first rejection, which decides the exit code. */
  private @Nullable QuorateException rejection;

  /** Adds an error. It fails the command when there are too many. */
  void add(String message) {
    count++;
    if (messages.size() == MAX_ERRORS && !messages.contains(message)) {
      throw failure("more than " + MAX_ERRORS);
    }
    messages.add(message);
  }

  /** Counts repetitions too, such as those of an anchor with an error. */
  int count() {
    return count;
  }

  /** Runs a check at the cluster, and collects a rejection that is about the definition. */
  void check(Declared<?> declared, Runnable check) {
    try {
      check.run();
    } catch (QuorateException e) {
      if (e.code().retryable()
          || e.code() == ErrorCode.UNAUTHENTICATED
          || ExitCode.of(e.code()) == ExitCode.TIMEOUT) {
        throw e;
      }
      QuorateException located = declared.locate(e);
      rejection = rejection == null ? located : rejection;
      add(located.detail());
    }
  }

  void requireNone() {
    if (messages.size() == 1) {
      throw rejection == null ? CliException.error(messages.iterator().next()) : rejection;
    } else if (!messages.isEmpty()) {
      throw failure(Integer.toString(messages.size()));
    }
  }

  private CliException failure(String number) {
    return new CliException(
            rejection == null ? ExitCode.ERROR : ExitCode.of(rejection.code()),
            number + " errors; nothing was changed:")
        .followedBy(messages.stream().map("  "::concat).toList());
  }
}
