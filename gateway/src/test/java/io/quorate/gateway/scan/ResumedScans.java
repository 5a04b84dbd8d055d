package io.quorate.gateway.scan;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.model.scan.ScanRange;
import java.util.Map;

/** Starts and resumes scans as the HTTP route does, for tests that have no route. */
public final class ResumedScans {
  private ResumedScans() {}

  /** Resumes a scan at a result of {@link Scanner#pageToken}. */
  public static Scanner of(Dispatcher dispatcher, int tenantId, ScanRange range, String token) {
    PageToken decoded = PageToken.decode(token, tenantId, range.fingerprint());
    return new Scanner(dispatcher, tenantId, range, false, decoded, null, Listing.PLAIN);
  }

  /** Starts a scan at a past position. */
  public static Scanner at(
      Dispatcher dispatcher, int tenantId, ScanRange range, Map<String, Long> revisions) {
    return Scanner.beginAt(dispatcher, tenantId, range, new ReadPoint.AtPosition(revisions));
  }
}
