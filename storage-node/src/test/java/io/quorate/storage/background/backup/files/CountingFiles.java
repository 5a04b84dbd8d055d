package io.quorate.storage.background.backup.files;

import io.quorate.model.catalog.MoveCodec;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.platform.file.NewFile;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A store in a directory that counts its requests and the names that it lists. It can pretend that
 * an archive has one more file for each second of a period.
 */
public final class CountingFiles implements BackupFiles {
  public int requests;
  public long listedNames;

  private final DirectoryFiles files;
  private String crowded = "";
  private long fromMs;
  private long untilMs;

  public CountingFiles(Path root) {
    this.files = new DirectoryFiles(root);
  }

  /** The period must end before the first real file of that directory. */
  public void crowd(String directory, long firstMs, long endMs) {
    crowded = directory;
    fromMs = firstMs;
    untilMs = endMs;
  }

  private DirectoryFiles counted() {
    requests++;
    return files;
  }

  @Override
  public List<String> list(String directory, String after, int limit) throws IOException {
    long firstMs =
        after.isEmpty() ? fromMs : Math.max(fromMs, Long.parseLong(after.substring(0, 13)) + 1_000);
    Stream<String> pretended =
        LongStream.iterate(
                firstMs, ms -> directory.equals(crowded) && ms < untilMs, ms -> ms + 1_000)
            .limit(limit)
            .mapToObj(
                ms -> new Segment(ms, ms, MoveCodec.point(0, ms), MoveCodec.point(1, ms)).name());
    List<String> names =
        Stream.concat(pretended, counted().list(directory, after, limit).stream())
            .limit(limit)
            .toList();
    listedNames += names.size();
    return names;
  }

  @Override
  public List<String> directories() throws IOException {
    return counted().directories();
  }

  @Override
  public long size(String directory, String name) throws IOException {
    return counted().size(directory, name);
  }

  @Override
  public NewFile create(String directory, String name) throws IOException {
    return counted().create(directory, name);
  }

  @Override
  public SeekableByteChannel open(String directory, String name) throws IOException {
    return counted().open(directory, name);
  }

  @Override
  public void delete(String directory, String name) throws IOException {
    counted().delete(directory, name);
  }

  @Override
  public void deleteDirectory(String directory) throws IOException {
    counted().deleteDirectory(directory);
  }

  @Override
  public void deleteUncommitted(String directory) throws IOException {
    counted().deleteUncommitted(directory);
  }

  @Override
  public ErrorCode codeOf(IOException failure) {
    return files.codeOf(failure);
  }
}
