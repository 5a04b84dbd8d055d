package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.FileLocks;
import io.quorate.cli.PrivateFiles;
import io.quorate.cli.certs.PemFiles;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.certs.RootAuthority;
import io.quorate.model.machine.SharedFile;
import io.quorate.proto.file.TextFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The package's directories on this machine, locked against other commands. Each write is atomic
 * and durable.
 */
final class MachineFiles implements AutoCloseable {
  static final String START_OVER =
      "to discard this machine's data and keys, see \"Start over\" in docs/operating/INSTALL.md";

  private static final String SCRATCH = ".check";
  private static final Duration LOCK_WAIT = Duration.ofMinutes(1);

  /** What a new volume has, and what a node leaves before it has any data. */
  private static final Set<String> NOT_DATA = Set.of("lost+found", "native");

  private final Path root;
  private final Path directory;
  private final FileChannel lock;

  private MachineFiles(Path root, Path directory) throws IOException {
    this.root = root;
    this.directory = directory;
    PrivateFiles.touch(directory.resolve(".lock"));
    this.lock = FileChannel.open(directory.resolve(".lock"), StandardOpenOption.WRITE);
  }

  /** Tests set {@code quorate.root}, to have several machines in one file system. */
  static MachineFiles open() throws IOException, InterruptedException {
    return open(Path.of(System.getProperty("quorate.root", "/")));
  }

  static MachineFiles open(Path root) throws IOException, InterruptedException {
    Path directory = root.resolve("etc/quorate");
    if (!Files.isDirectory(directory)) {
      throw CliException.notFound(
          "there is no directory "
              + directory
              + "; install Quorate's package first, or try a cluster with: quorate dev");
    }
    if (!Files.isWritable(directory)) {
      throw new CliException(
          ExitCode.NOT_ALLOWED, "can't write to " + directory + "; run this command as root");
    }
    MachineFiles files = new MachineFiles(root, directory);
    if (!Poll.until(LOCK_WAIT, () -> FileLocks.tryLock(files.lock))) {
      files.close();
      throw CliException.conflict(
          "another quorate command is changing this machine; retry when it has ended");
    }
    return files;
  }

  /** Opens an empty directory that the servers' user can read, for a trial of a configuration. */
  MachineFiles openScratch() throws IOException {
    deleteScratch();
    share(Files.createDirectory(path(SCRATCH)), "rwxr-x---");
    return new MachineFiles(root, path(SCRATCH));
  }

  void deleteScratch() throws IOException {
    if (Files.isDirectory(path(SCRATCH), LinkOption.NOFOLLOW_LINKS)) {
      try (Stream<Path> entries = Files.list(path(SCRATCH))) {
        for (Path entry : entries.toList()) {
          Files.delete(entry);
        }
      }
      Files.delete(path(SCRATCH));
    }
  }

  SetUpJournal journal() {
    return new SetUpJournal(this);
  }

  Path path(String name) {
    return directory.resolve(name);
  }

  Path authorities() {
    return path(SharedFile.AUTHORITIES.fileName());
  }

  Path dataDirectory() {
    return root.resolve("var/lib/quorate");
  }

  Path runtimeDirectory(ServerKind server) {
    return root.resolve("run/quorate-" + server);
  }

  Path units() {
    return root.resolve("etc/systemd/system");
  }

  boolean exists(String name) {
    return Files.exists(path(name));
  }

  String read(String name) throws IOException {
    return TextFile.read(path(name));
  }

  boolean hasData() throws IOException {
    if (!Files.isDirectory(dataDirectory())) {
      return false;
    }
    try (Stream<Path> entries = Files.list(dataDirectory())) {
      return entries.anyMatch(entry -> !NOT_DATA.contains(entry.getFileName().toString()));
    }
  }

  MachineAuthority authority() throws IOException {
    return MachineAuthority.parse(
        read(SharedFile.AUTHORITIES.fileName()), read(SharedFile.AUTHORITY_KEY.fileName()));
  }

  /** Whether this machine's {@code ca.pem} has a root. */
  boolean trusts(RootAuthority candidate) throws IOException {
    return PemFiles.certificates(authorities()).contains(candidate.certificate());
  }

  /** Writes a file that the servers can read, through the directory's group. */
  void write(String name, String content) throws IOException {
    journal().beforeWrite(name, content);
    Path staged = path(name + ".tmp");
    PrivateFiles.write(staged, content);
    share(staged, "rw-r-----");
    rename(name + ".tmp", name);
  }

  private void share(Path file, String permissions) throws IOException {
    PosixFileAttributeView attributes =
        Files.getFileAttributeView(file, PosixFileAttributeView.class);
    attributes.setGroup(Files.readAttributes(directory, PosixFileAttributes.class).group());
    attributes.setPermissions(PosixFilePermissions.fromString(permissions));
  }

  void writePrivate(String name, String content) throws IOException {
    PrivateFiles.write(path(name), content);
    sync(directory);
  }

  void rename(String from, String to) throws IOException {
    Files.move(path(from), path(to), StandardCopyOption.ATOMIC_MOVE);
    sync(directory);
  }

  static void sync(Path folder) throws IOException {
    try (FileChannel channel = FileChannel.open(folder)) {
      channel.force(true);
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
