package io.quorate.storage.data.group;

import io.quorate.proto.op.Entry;
import io.quorate.proto.op.ReadResult;
import io.quorate.runtime.fair.Work;

/** The sizes of the results of reads. */
public final class ResultSizes {
  /** A version's time takes a binary search. */
  private static final long VERSION_WORK = 20L * Work.VISITED_ROW;

  private ResultSizes() {}

  /** The work of finding and returning a result's rows. */
  static long work(ReadResult read) {
    ReadResult result = read.plain();
    long rows = 0;
    if (result instanceof ReadResult.Counted counted) {
      return counted.count() * Work.VISITED_ROW;
    } else if (result instanceof ReadResult.FoundChanges found) {
      return found.work() + (long) found.entries().size() * Work.RETURNED_ROW;
    } else if (result instanceof ReadResult.VersionPage page) {
      return page.versions().size() * VERSION_WORK + page.bytes();
    } else if (result instanceof ReadResult.Page page) {
      rows = page.entries().size();
    } else if (result instanceof ReadResult.Changed changed) {
      rows = changed.changes().size();
    } else if (result instanceof ReadResult.LeaseFound found) {
      rows = found.keys().size();
    } else if (result instanceof ReadResult.LeasePage page) {
      rows = page.leases().size();
    }
    return rows * Work.RETURNED_ROW + of(result);
  }

  /** The bytes of keys and values. */
  public static long of(ReadResult read) {
    ReadResult result = read.plain();
    long bytes = 0;
    if (result instanceof ReadResult.Found found) {
      bytes = found.entry().bytes();
    } else if (result instanceof ReadResult.Page page) {
      for (Entry entry : page.entries()) {
        bytes += entry.bytes();
      }
    } else if (result instanceof ReadResult.Changed changed) {
      for (var change : changed.changes()) {
        bytes += change.bytes();
      }
    } else if (result instanceof ReadResult.VersionPage page) {
      bytes = page.bytes();
    } else if (result instanceof ReadResult.FoundChanges found) {
      bytes = found.entries().stream().mapToLong(Entry::bytes).sum();
    } else if (result instanceof ReadResult.LeaseFound found) {
      bytes = found.keys().stream().mapToLong(key -> key.key().length).sum();
    }
    return bytes;
  }
}
