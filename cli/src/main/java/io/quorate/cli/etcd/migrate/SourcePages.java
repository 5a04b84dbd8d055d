package io.quorate.cli.etcd.migrate;

import com.google.protobuf.ByteString;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;

/**
 * Reads a prefix of the source in pages. etcd limits a page only by its number of keys, so that
 * number follows the size of the previous page. Not thread-safe.
 */
final class SourcePages {
  private static final long PAGE_BYTES = 4 << 20;
  private static final long FIRST_KEYS = 16;
  private static final long MAX_KEYS = 4_096;

  private final Source source;
  private final Prefix prefix;
  private long limit = FIRST_KEYS;

  SourcePages(Source source, Prefix prefix) {
    this.source = source;
    this.prefix = prefix;
  }

  /** Reads from a key on, or from the beginning for an empty one. Revision 0 is the current one. */
  RangeResponse read(ByteString start, long revision) {
    var request =
        RangeRequest.newBuilder()
            .setKey(start.isEmpty() ? prefix.start() : start)
            .setRangeEnd(prefix.end())
            .setRevision(revision);
    while (true) {
      try {
        RangeResponse page = source.range(request.setLimit(limit));
        long fitting = PAGE_BYTES * page.getKvsCount() / Math.max(1, page.getSerializedSize());
        limit = Math.max(1, Math.min(fitting, Math.min(4 * limit, MAX_KEYS)));
        return page;
      } catch (SourceException e) {
        if (!e.says(SourceException.TOO_LARGE) || limit == 1) {
          throw e;
        }
        limit = limit > FIRST_KEYS ? FIRST_KEYS : 1;
      }
    }
  }

  /** The start of the following page; empty after the last. */
  static ByteString next(RangeResponse page) {
    return page.getMore()
        ? Prefix.after(page.getKvs(page.getKvsCount() - 1).getKey())
        : ByteString.EMPTY;
  }
}
