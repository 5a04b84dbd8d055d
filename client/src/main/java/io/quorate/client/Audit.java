package io.quorate.client;

import io.quorate.client.admin.AuditHead;
import io.quorate.client.admin.AuditPage;
import io.quorate.client.admin.AuditRequests.GetAuditHead;
import io.quorate.client.admin.AuditRequests.GetAuditSettings;
import io.quorate.client.admin.AuditSettings;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * Audit logs: the cluster's for staff, a tenant's for its owners. Filters are the parameters of
 * {@code GET /admin/v1/audit}, such as {@code since}, {@code actor} and {@code tenant}.
 */
public final class Audit {
  private static final String ROOT = "/admin/v1/audit";

  private final Transport transport;
  private final Admin admin;

  Audit(Transport transport, Admin admin) {
    this.transport = transport;
    this.admin = admin;
  }

  /** Reads one page of an audit log, newest entry first. */
  public AuditPage page(Map<String, String> parameters) {
    return Json.read(get(parameters, "application/json"), AuditPage.class);
  }

  /**
   * Exports audit lines as they are stored, oldest first, each terminated by a newline.
   *
   * @param after the sequence number of the last line already read; 0 for none
   * @param limit the maximum number of lines, up to 1,000
   */
  public byte[] export(Map<String, String> parameters, long after, int limit) {
    Map<String, String> all = new TreeMap<>(parameters);
    all.put("after", Long.toString(after));
    all.put("limit", Integer.toString(limit));
    return get(all, "application/x-ndjson");
  }

  /**
   * Returns the head of an audit log, which identifies its newest line.
   *
   * @param parameters {@code tenant} or none
   */
  public AuditHead head(Map<String, String> parameters) {
    return admin.call(new GetAuditHead(parameters.get("tenant")));
  }

  public AuditSettings settings() {
    return admin.call(new GetAuditSettings());
  }

  /**
   * Changes the retention of audit logs.
   *
   * @param changes any of {@code max_age}, {@code max_lines} and {@code max_tenant_lines}; omitted
   *     settings are unchanged
   */
  public AuditSettings update(Map<String, Object> changes) {
    HttpCall call =
        new HttpCall("PATCH", ROOT + "/settings", HttpCall.Effect.NOT_IDEMPOTENT)
            .json(Json.body(changes));
    return Json.read(transport.await(call, ResponseDecoder.BODY), AuditSettings.class);
  }

  private byte[] get(Map<String, String> parameters, String type) {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    new TreeMap<>(parameters)
        .forEach((name, value) -> query.add(name + "=" + PercentEncoding.query(value)));
    return transport.await(HttpCall.get(ROOT + query).with("Accept", type), ResponseDecoder.BODY);
  }
}
