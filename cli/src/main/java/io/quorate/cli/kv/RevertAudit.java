package io.quorate.cli.kv;

import io.quorate.cli.Shell;
import io.quorate.client.Admin;
import io.quorate.client.admin.AuditRequests.ReportRevert;
import io.quorate.proto.error.QuorateException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Reports a revert to the tenant's audit log, since the cluster sees only its single writes.
 *
 * @param time to which the keys are reverted
 */
record RevertAudit(Shell shell, Admin admin, byte[] prefix, Instant time) {
  /** Only warns if the audit log takes no line now, since a revert needs only the data groups. */
  void begun() {
    try {
      report("begun", null, null);
    } catch (QuorateException e) {
      String reason =
          switch (e.code()) {
            case NOT_FOUND -> "the gateway runs an older version";
            case AUDIT_UNAVAILABLE -> "the audit log can't be written";
            case TOO_MANY_REQUESTS -> "this user reported too many reverts";
            default -> throw e;
          };
      shell.say("warning: the revert is not audited, because " + reason);
    }
  }

  void succeeded(long restored, long deleted) {
    ended("ok", restored, deleted);
  }

  void failed() {
    ended("failed", null, null);
  }

  /** Only warns of a failure, because the revert's own result matters more. */
  private void ended(String result, @Nullable Long restored, @Nullable Long deleted) {
    try {
      report(result, restored, deleted);
    } catch (QuorateException e) {
      shell.say("warning: the audit log lacks the result of the revert: " + e.detail());
    }
  }

  private void report(String result, @Nullable Long restored, @Nullable Long deleted) {
    var unused =
        admin.call(new ReportRevert(prefix, result, time.toString(), null, restored, deleted));
  }
}
