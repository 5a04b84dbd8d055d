package io.quorate.storage.platform.file;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Runs file operations whose failure the caller can only pass on. */
public final class UncheckedIo {
  /** An operation without a result. */
  public interface Action {
    void run() throws IOException;
  }

  /** An operation with a result. */
  public interface Call<T> {
    T run() throws IOException;
  }

  private UncheckedIo() {}

  /**
   * Runs an operation.
   *
   * @throws UncheckedIOException with {@code failure} as its message
   */
  public static void run(String failure, Action action) {
    try {
      action.run();
    } catch (IOException e) {
      throw new UncheckedIOException(failure, e);
    }
  }

  /** As {@link #run}, and returns the operation's result. */
  public static <T> T get(String failure, Call<T> call) {
    try {
      return call.run();
    } catch (IOException e) {
      throw new UncheckedIOException(failure, e);
    }
  }
}
