package io.quorate.cli.process;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Starts programs with the caller's environment, descriptors and ignored signals. Thread-safe. */
record NativeLauncher(Libc libc, CallerState caller) {
  private static final int ENOEXEC = 8;
  private static final int F_SETFD = 2;
  private static final int FD_CLOEXEC = 1;
  private static final long SIG_IGN = 1;
  private static final int POSIX_SPAWN_SETPGROUP = 2;
  private static final int POSIX_SPAWN_SETSIGMASK = 8;

  /** More than any C library's opaque structures for posix_spawn. */
  private static final int STRUCTURE_BYTES = 1_024;

  /**
   * The JVM has installed handlers for some of these signals, which a program would not inherit.
   */
  void restoreIgnoredSignals() {
    long ignored =
        caller.ignoredSignals()
            & (LinuxSignals.RELAYED | LinuxSignals.mask(LinuxSignals.PIPE, LinuxSignals.XFSZ));
    IntStream.range(1, Long.SIZE)
        .filter(signal -> LinuxSignals.has(ignored, signal))
        .forEach(signal -> libc.call("signal", signal, SIG_IGN));
  }

  /**
   * Replaces this process, or returns why it can't. The strings are {@linkplain Libc#bytesOf
   * bytes}.
   */
  StartException exec(List<String> command, List<String> environment, long blockedSignals)
      throws IOException {
    ownDescriptors().forEach(number -> libc.call("fcntl", number, F_SETFD, FD_CLOEXEC));
    restoreIgnoredSignals();
    LinuxSignals.blockOnly(libc, blockedSignals);
    libc.call("execvpe", file(command), Libc.array(command), Libc.array(environment));
    return failure(command, Libc.lastError());
  }

  /** Starts a child in this process group, so that it shares the terminal. Returns its pid. */
  int spawn(List<String> command, Map<String, String> variables) throws IOException {
    return spawn(command, caller.environmentWith(variables), OptionalInt.empty());
  }

  /** Starts a child in a process group of its own, with only this input and the standard error. */
  int spawnDetached(List<String> command, int input) throws IOException {
    return spawn(command, List.of("LC_ALL=C.UTF-8"), OptionalInt.of(input));
  }

  private int spawn(List<String> command, List<String> environment, OptionalInt detachedInput)
      throws IOException {
    List<String> words = command.stream().map(Libc::bytesOf).toList();
    IntStream closed =
        detachedInput.isPresent()
            ? CallerState.allDescriptors().filter(number -> number > 2)
            : ownDescriptors();
    try (Memory actions = new Memory(STRUCTURE_BYTES);
        Memory attributes = new Memory(STRUCTURE_BYTES)) {
      libc.call("posix_spawn_file_actions_init", actions);
      detachedInput.ifPresent(input -> {
        libc.call("posix_spawn_file_actions_adddup2", actions, input, 0);
        libc.call("posix_spawn_file_actions_adddup2", actions, 2, 1);
      });
      closed.forEach(number -> libc.call("posix_spawn_file_actions_addclose", actions, number));
      libc.call("posix_spawnattr_init", attributes);
      libc.call("posix_spawnattr_setsigmask", attributes, LinuxSignals.sigset(0));
      libc.call(
          "posix_spawnattr_setflags",
          attributes,
          (short)
              (POSIX_SPAWN_SETSIGMASK | (detachedInput.isPresent() ? POSIX_SPAWN_SETPGROUP : 0)));
      int[] pid = new int[1];
      ToIntFunction<List<String>> attempt =
          line ->
              libc.call(
                  "posix_spawnp",
                  pid,
                  file(line),
                  actions,
                  attributes,
                  Libc.array(line),
                  Libc.array(environment));
      int errno = attempt.applyAsInt(words);
      if (errno == ENOEXEC) {
        // A shell runs a script that names no interpreter.
        errno =
            attempt.applyAsInt(
                Stream.concat(Stream.of("/bin/sh", "-c", "exec \"$@\"", "sh"), words.stream())
                    .toList());
      }
      libc.call("posix_spawn_file_actions_destroy", actions);
      libc.call("posix_spawnattr_destroy", attributes);
      if (errno != 0) {
        throw failure(words, errno);
      }
      return pid[0];
    }
  }

  private IntStream ownDescriptors() throws IOException {
    return CallerState.allDescriptors().filter(number -> !caller.descriptors().contains(number));
  }

  private static byte[] file(List<String> command) {
    return Native.toByteArray(command.get(0), StandardCharsets.ISO_8859_1);
  }

  private StartException failure(List<String> command, int errno) {
    return new StartException(Libc.textOf(command.get(0)), errno, libc.describe(errno));
  }
}
