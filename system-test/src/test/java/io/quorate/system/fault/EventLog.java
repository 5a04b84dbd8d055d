package io.quorate.system.fault;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Prints the events of a fault run with their times, and appends them to a file. Thread-safe. */
final class EventLog {
  private final Path file;

  EventLog(Path directory) {
    this.file = directory.resolve("timeline.txt");
  }

  synchronized void add(String text) throws IOException {
    String line = Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + text;
    System.out.println("fault: " + line);
    Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  synchronized String text() throws IOException {
    return Files.readString(file);
  }
}
