package io.quorate.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import io.quorate.model.machine.SharedFile;
import io.quorate.proto.bytes.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What an unfinished {@code init} or {@code join} has written, so that its repetition overwrites
 * nothing else. Each entry is durable before its write begins. The file exists only during a
 * set-up.
 */
record SetUpJournal(MachineFiles files) {
  private static final String FILE = "set-up.journal";
  private static final String STARTED = "servers started";
  private static final List<String> GUARDED =
      Stream.concat(
              SharedFile.namesOfKeys(),
              Stream.of(ServerKind.values()).map(ServerKind::configuration))
          .toList();

  /** Records the package's examples, which the caller has found unchanged. */
  void begin() throws IOException {
    if (!files.exists(FILE)) {
      Set<String> entries = new TreeSet<>();
      for (String name : GUARDED) {
        current(name).ifPresent(entries::add);
      }
      save(entries);
    }
  }

  void beforeWrite(String name, String content) throws IOException {
    if (files.exists(FILE) && GUARDED.contains(name)) {
      Set<String> entries = entries();
      String current = current(name).orElse("");
      entries.removeIf(entry -> entry.startsWith(name + " ") && !entry.equals(current));
      entries.add(entry(name, content.getBytes(UTF_8)));
      save(entries);
    }
  }

  void beforeStart() throws IOException {
    if (files.exists(FILE)) {
      Set<String> entries = entries();
      entries.add(STARTED);
      save(entries);
    }
  }

  void end() throws IOException {
    Files.deleteIfExists(files.path(FILE));
  }

  /** A file or the data directory, if its content is not from the unfinished set-up. */
  Optional<Path> foreignPath() throws IOException {
    Set<String> entries = entries();
    for (String name : GUARDED) {
      if (current(name).filter(entry -> !entries.contains(entry)).isPresent()) {
        return Optional.of(files.path(name));
      }
    }
    return files.hasData() && !entries.contains(STARTED)
        ? Optional.of(files.dataDirectory())
        : Optional.empty();
  }

  void requireOnlyOwnWrites() throws IOException {
    Optional<Path> foreign = foreignPath();
    if (foreign.isPresent()) {
      throw CliException.conflict(
          "%s differs from what the interrupted command has left, so this machine may belong to a cluster, and nothing was changed. To continue, undo that change; to keep its servers, add --adopt; %s"
              .formatted(foreign.get(), MachineFiles.START_OVER));
    }
  }

  private Optional<String> current(String name) throws IOException {
    return files.exists(name)
        ? Optional.of(entry(name, Files.readAllBytes(files.path(name))))
        : Optional.empty();
  }

  private static String entry(String name, byte[] content) {
    return name + " " + HexFormat.of().formatHex(Sha256.of(content));
  }

  private Set<String> entries() throws IOException {
    return new TreeSet<>(files.exists(FILE) ? files.read(FILE).lines().toList() : List.of());
  }

  private void save(Set<String> entries) throws IOException {
    files.writePrivate(FILE, String.join("\n", entries));
  }
}
