package io.quorate.storage.data.apply.saving;

import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The directories of a replica's stores, {@code store-<number>}: one in use, and while a snapshot
 * is loaded the next one. The highest number is the newest. Methods block.
 */
public record StoreDirectories(Path parent) {
  private static final String PREFIX = "store-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9]{1,18}");

  /** The existing store directories, newest first. */
  List<Path> newestFirst() {
    try {
      DurableFiles.createDirectory(parent);
      return DurableFiles.list(parent).stream()
          .filter(path -> NAME.matcher(path.getFileName().toString()).matches())
          .sorted(Comparator.comparingLong(StoreDirectories::number).reversed())
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The path for a new store, numbered above all existing ones. */
  Path next() {
    List<Path> existing = newestFirst();
    return parent.resolve(PREFIX + (existing.isEmpty() ? 1 : number(existing.get(0)) + 1));
  }

  /** The file in which releases up to 0.7.0 kept the tenants' usage. */
  Path earlierUsageFile() {
    return parent.resolve("usage");
  }

  static void create(Path directory) {
    try {
      Files.createDirectory(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void delete(Path directory) {
    try {
      DurableFiles.deleteTree(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long number(Path directory) {
    return Long.parseLong(directory.getFileName().toString().substring(PREFIX.length()));
  }
}
