package io.quorate.storage.data.group;

import io.quorate.proto.op.Entry;
import io.quorate.proto.op.ReadResult;

/** The bytes of keys and values in the results of reads. */
public final class ResultSizes {
  private ResultSizes() {}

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
    } else if (result instanceof ReadResult.LeaseFound found) {
      bytes = found.keys().stream().mapToLong(key -> key.key().length).sum();
    }
    return bytes;
  }
}
