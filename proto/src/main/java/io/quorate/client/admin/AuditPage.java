package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of audit log lines, newest first.
 *
 * @param nextPageToken null on the last page
 */
public record AuditPage(List<AuditEntry> items, @Nullable String nextPageToken) {
  public AuditPage {
    items = Lists.copyOrEmpty(items);
  }
}
