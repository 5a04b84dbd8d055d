package io.quorate.system.fault.increments;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The write-ahead journal of an increment client, which its successor continues after a kill. It is
 * not synced, because the test kills processes and not the machine.
 *
 * <p>Thread-safe.
 */
final class ClientJournal implements AutoCloseable {
  private final OutputStream out;

  private ClientJournal(OutputStream out) {
    this.out = out;
  }

  /** Reads what is there into {@code entries} and continues behind it. */
  static ClientJournal continued(Path file, JournalEntries entries) throws IOException {
    if (Files.exists(file)) {
      String text = Files.readString(file);
      // A last line without its end was cut by a kill: what it tells of was not done yet.
      int whole = text.lastIndexOf('\n') + 1;
      text.substring(0, whole).lines().forEach(entries::add);
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.truncate(text.substring(0, whole).getBytes(StandardCharsets.UTF_8).length);
      }
    }
    return new ClientJournal(
        Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
  }

  void sent(JournalEntries.Open increment) {
    write(JournalEntries.sent(increment));
  }

  void again(String id, String why) {
    write(JournalEntries.again(id, why));
  }

  void answered(String id, long nanos, long value) {
    write(JournalEntries.answered(id, nanos, value));
  }

  private synchronized void write(String line) {
    try {
      out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
