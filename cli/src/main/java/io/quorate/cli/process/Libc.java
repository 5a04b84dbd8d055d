package io.quorate.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.jna.Function;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.StringArray;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Linux's C library, for what Java can't do with processes. Thread-safe. */
final class Libc {
  /**
   * The architectures that share the numbers of signals and errors, and the layout of siginfo_t.
   */
  private static final Set<String> ARCHITECTURES = Set.of("amd64", "aarch64", "riscv64", "s390x");

  private final NativeLibrary library = NativeLibrary.getProcess();

  private Libc() {}

  /** Fails if JNA's own library can't be unpacked or loaded here. */
  static Libc load() throws IOException {
    if (!ARCHITECTURES.contains(System.getProperty("os.arch"))) {
      throw new IOException(
          "the architecture " + System.getProperty("os.arch") + " is not supported");
    }
    System.setProperty(
        "jna.tmpdir",
        Stream.of(System.getenv("TMPDIR"), "/tmp", "/var/tmp", "/dev/shm", System.getenv("HOME"))
            .filter(Objects::nonNull)
            .filter(Libc::canHoldLibrary)
            .findFirst()
            .orElseThrow(() ->
                new IOException(
                    "no directory is both writable and executable; set TMPDIR to one")));
    // Without this property, JNA runs ldconfig.
    System.setProperty("jna.platform.library.path", "");
    try {
      return new Libc();
    } catch (LinkageError e) {
      throw new IOException("can't load JNA: " + e.getMessage(), e);
    }
  }

  private static boolean canHoldLibrary(String directory) {
    try {
      Path probe =
          Files.createTempFile(
              Path.of(directory),
              "quorate",
              "",
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      boolean isExecutable = Files.isExecutable(probe);
      Files.delete(probe);
      return isExecutable;
    } catch (IOException notWritable) {
      return false;
    }
  }

  /** Calls a function that returns an int. A null pointer is {@code 0L}. */
  int call(String name, Object... arguments) {
    return function(name).invokeInt(arguments);
  }

  private Function function(String name) {
    return library.getFunction(name);
  }

  /** The errno of this thread's last call. */
  static int lastError() {
    return Native.getLastError();
  }

  String describe(int errno) {
    return function("strerror").invokeString(new Object[] {errno}, false);
  }

  /** A text's UTF-8 bytes as one character each, which is how this package holds C strings. */
  static String bytesOf(String text) {
    return new String(text.getBytes(UTF_8), StandardCharsets.ISO_8859_1);
  }

  static String textOf(String bytes) {
    return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), UTF_8);
  }

  static StringArray array(List<String> byteStrings) {
    return new StringArray(byteStrings.toArray(String[]::new), "ISO-8859-1");
  }

  /** Splits a file of /proc in which each string ends with NUL. */
  static List<String> split(byte[] file) {
    List<String> parts = List.of(new String(file, StandardCharsets.ISO_8859_1).split("\0", -1));
    return parts.subList(0, parts.size() - 1);
  }
}
