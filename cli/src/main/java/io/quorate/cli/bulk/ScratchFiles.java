package io.quorate.cli.bulk;

import io.quorate.cli.CliException;
import io.quorate.cli.FileErrors;
import io.quorate.cli.Shell;
import io.quorate.proto.etcd.EntrySpool;
import io.quorate.proto.op.Entry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Temporary files in {@code $TMPDIR}. They hold users' values, so only their owner can read them,
 * and they are unlinked when they are opened: not even a killed process leaves them behind. Not
 * thread-safe.
 */
public final class ScratchFiles implements Closeable {
  private final Path directory;
  private final List<FileChannel> files = new ArrayList<>();

  public ScratchFiles(Shell shell) {
    directory = Path.of(shell.variable("TMPDIR").orElse(System.getProperty("java.io.tmpdir")));
  }

  /** Creates an empty file, which exists until {@link #close}. */
  FileChannel create() throws IOException {
    try {
      FileChannel file =
          FileChannel.open(
              Files.createTempFile(directory, "quorate-", ".tmp"),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      files.add(file);
      return file;
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  void append(FileChannel file, byte[] bytes, int length) throws IOException {
    try {
      for (ByteBuffer rest = ByteBuffer.wrap(bytes, 0, length); rest.hasRemaining(); ) {
        file.write(rest);
      }
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  /** Creates a spool that sorts by a revision, and exists until {@link #close}. */
  public EntrySpool spool(ToLongFunction<Entry> revision) throws IOException {
    return new EntrySpool(create(), revision);
  }

  /** Adds an entry to a spool, and names the directory if that fails. */
  public void add(EntrySpool spool, Entry entry) {
    try {
      spool.add(entry);
    } catch (IOException e) {
      throw CliException.error(String.valueOf(unwritable(e).getMessage()));
    }
  }

  private IOException unwritable(IOException cause) {
    return new IOException(
        "can't write a temporary file in %s (%s); set TMPDIR to a directory with free space"
            .formatted(directory, FileErrors.text(cause)),
        cause);
  }

  @Override
  public void close() throws IOException {
    for (FileChannel file : files) {
      file.close();
    }
  }
}
