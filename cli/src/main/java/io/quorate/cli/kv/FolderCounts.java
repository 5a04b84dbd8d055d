package io.quorate.cli.kv;

import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.KeyValue;
import io.quorate.model.scan.Folders;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/**
 * The keys with a prefix, counted by folder. A key's folder ends at the first slash after the
 * prefix; a key without one stands for itself.
 *
 * @param largest the folders with the most keys, in key order
 */
record FolderCounts(long keys, List<FolderCount> largest) {
  private static final int MAX_FOLDERS = 20;

  record FolderCount(byte[] folder, long keys) {}

  /** Counts the rows of an ascending scan, in which the keys of a folder are adjacent. */
  static FolderCounts of(Iterator<KeyValue> rows, int prefixLength) {
    Comparator<FolderCount> byName =
        Comparator.comparing(FolderCount::folder, Arrays::compareUnsigned);
    TreeSet<FolderCount> largest =
        new TreeSet<>(Comparator.comparingLong(FolderCount::keys).reversed().thenComparing(byName));
    FolderCount last = new FolderCount(new byte[0], 0);
    Folders folders = new Folders(prefixLength, new byte[] {'/'});
    long keys = 0;

    while (rows.hasNext()) {
      KeyValue row = rows.next();
      keys++;

      byte[] folder = Objects.requireNonNullElse(folders.of(row.key()), row.key());
      boolean isSame = Arrays.equals(folder, last.folder());
      if (isSame) {
        largest.remove(last);
      }
      last = new FolderCount(folder, isSame ? last.keys() + 1 : 1);
      largest.add(last);
      if (largest.size() > MAX_FOLDERS) {
        largest.pollLast();
      }
    }
    return new FolderCounts(keys, largest.stream().sorted(byName).toList());
  }

  /** One line for each folder, and for what they leave out. */
  List<String> lines() {
    String form = "  %" + Long.toString(keys).length() + "d  %s";
    List<String> lines = new ArrayList<>();
    largest.forEach(
        folder -> lines.add(form.formatted(folder.keys(), RecordFormatter.text(folder.folder()))));
    long others = keys - largest.stream().mapToLong(FolderCount::keys).sum();
    if (others > 0) {
      lines.add(form.formatted(others, "other keys"));
    }

    return lines;
  }
}
