package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An audit log line, as {@code GET /admin/v1/audit} returns it.
 *
 * @param sequence the line number, without gaps
 * @param previous SHA-256 of the previous line, in hex; empty for the first
 * @param time RFC 3339
 * @param actor who did it
 * @param target such as {@code tenant/default}
 * @param tenant the affected tenant; null for a cluster action
 * @param result {@code ok}, an error's code, or {@code begun}
 * @param details strings, or lists of them
 */
public record AuditEntry(
    long sequence,
    String previous,
    String time,
    Actor actor,
    String action,
    @Nullable String target,
    @Nullable String tenant,
    String result,
    @Nullable Map<String, Object> details) {

  /**
   * The caller of an action. For a caller that failed to authenticate, only the address is known.
   */
  public record Actor(
      @Nullable String tenant,
      @Nullable String subject,
      @Nullable String address,
      @Nullable String requestId,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String displayName) {}
}
