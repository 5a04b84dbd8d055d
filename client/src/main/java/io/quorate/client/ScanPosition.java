package io.quorate.client;

import org.jspecify.annotations.Nullable;

/**
 * The cursor of a scan between two pages.
 *
 * @param remaining the rows left until the limit; never negative
 * @param pageToken the token of the next page; null for the first
 * @param over whether there is no next page
 */
record ScanPosition(ScanRequest request, long remaining, @Nullable String pageToken, boolean over) {

  static ScanPosition start(ScanRequest request) {
    long limit = request.limit() == 0 ? Long.MAX_VALUE : request.limit();
    return new ScanPosition(request, limit, null, false);
  }

  /** The number of rows to request for the next page. */
  int rows() {
    return (int) Math.min(remaining, request.pageSize());
  }

  ScanPosition after(Page page) {
    long left = Math.max(0, remaining - page.items().size());
    String next = page.nextPageToken();
    return new ScanPosition(request, left, next, next == null || left == 0);
  }
}
