package io.quorate.gateway.admin.access;

import io.quorate.client.admin.AuditHead;
import io.quorate.client.admin.AuditRequests.GetAuditHead;
import io.quorate.client.admin.AuditRequests.GetAuditSettings;
import io.quorate.client.admin.AuditRequests.ReportRevert;
import io.quorate.client.admin.AuditRequests.UpdateAuditSettings;
import io.quorate.client.admin.AuditSettings;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.audit.AuditExport;
import io.quorate.gateway.audit.AuditFilter;
import io.quorate.gateway.audit.AuditReader;
import io.quorate.gateway.audit.AuditReader.Page;
import io.quorate.gateway.audit.AuditReader.Range;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.KeyedRateLimiter;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.JsonResponse;
import io.quorate.gateway.http.MediaTypes;
import io.quorate.gateway.http.RawQuery;
import io.quorate.gateway.problem.CorrelationId;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.AuditPosition;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.UpdateAuditRequest;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.AuditLine;
import io.quorate.model.audit.KeyEvents;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Keys;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.TimeText;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Audit log routes. Staff read the cluster's log and any tenant's; owners read only their own
 * tenant's and can't discover others. One per event loop.
 */
public record AuditRoutes(
    Access access,
    CatalogSource catalogs,
    CatalogClient client,
    AuditReader reader,
    InstantSource clock) {
  private static final Set<String> WHERE = Set.of("tenant", "after", "since", "until", "limit");
  private static final String EXCLUDE = "exclude_actions";
  private static final int MAX_EXCLUDE_LENGTH = 256;
  private static final int MAX_LIMIT = 1_000;
  private static final int USUAL_LIMIT = 100;

  /** Each report of a revert is a write to the catalog, and any writer may send one. */
  public static final int REPORT_BURST = 30;

  private static final long REPORT_INTERVAL_MS = 5_000;

  public void mount(Router router, ActionRoutes routes) {
    // Lines are sent as stored, so this route is not an action with a typed response.
    router.get("/admin/v1/audit").handler(this::lines);
    routes.serve(
        GetAuditHead.class,
        call -> reader.head(logOf(call.caller(), call.request().tenant())).map(AuditRoutes::info));
    routes.serve(GetAuditSettings.class, call -> reader.settings().map(AuditRoutes::info));
    routes.serve(UpdateAuditSettings.class, this::update);
    KeyedRateLimiter reports = new KeyedRateLimiter(REPORT_BURST, REPORT_INTERVAL_MS);
    routes.serve(
        ReportRevert.class,
        call -> {
          AuditEvent event = revert(call);
          Principal caller = call.caller();
          if (!reports.take(caller.tenantId() + "/" + caller.subject(), clock.millis())) {
            throw ErrorCode.TOO_MANY_REQUESTS.error(
                "the revert was not recorded, because this user reported too many; wait "
                    + REPORT_INTERVAL_MS / 1_000
                    + " seconds");
          }
          return routes.trail().record(event);
        });
  }

  private static AuditEvent revert(Call<ReportRevert> call) {
    ReportRevert report = call.request();
    byte[] keys = Keys.checkBound(report.keys());
    AuditEvent.Builder event;
    if (report.revision() == null) {
      Authorizer.requireWrite(call.caller(), keys, KeyPrefix.end(keys));
      event = KeyEvents.of(call.actor(), "kv.revert", KeyEvents.prefix(keys));
    } else {
      Authorizer.requireWrite(call.caller(), keys);
      event = KeyEvents.of(call.actor(), "kv.revert", KeyEvents.key(keys));
    }
    addDetail(event, "time", report.time() == null ? null : instant(report.time()));
    addDetail(event, "revision", report.revision());
    addDetail(event, "restored", report.restored());
    addDetail(event, "deleted", report.deleted());
    addDetail(event, "reported_by", "client");
    return event.setResult(report.result()).build();
  }

  private static Instant instant(String time) {
    try {
      return Instant.parse(time);
    } catch (DateTimeException e) {
      throw ErrorCode.INVALID_ARGUMENT.error(
          "invalid time: it must be like 2026-12-31T23:59:59Z", e);
    }
  }

  private static void addDetail(AuditEvent.Builder event, String name, @Nullable Object value) {
    if (value != null) {
      event.addDetails(KeyEvents.detail(name, value));
    }
  }

  private Future<AuditSettings> update(Call<UpdateAuditSettings> call) {
    UpdateAuditSettings request = call.request();
    UpdateAuditRequest.Builder update = UpdateAuditRequest.newBuilder();
    if (request.maxAge() != null) {
      update.setMaxAgeMs(TimeSpan.parseMs(request.maxAge()).orElseThrow());
    }
    if (request.maxLines() != null) {
      update.setMaxLines(request.maxLines());
    }
    if (request.maxTenantLines() != null) {
      update.setMaxTenantLines(request.maxTenantLines());
    }
    return client
        .change(call.actor(), CatalogChange.newBuilder().setUpdateAudit(update))
        .map(changed -> info(changed.getAudit()));
  }

  private static AuditSettings info(io.quorate.internal.v1.AuditSettings settings) {
    return new AuditSettings(
        TimeSpan.text(settings.getMaxAgeMs()),
        settings.getMaxLines(),
        settings.getMaxTenantLines());
  }

  private static AuditHead info(io.quorate.internal.v1.AuditHead head) {
    AuditPosition last = head.getLast();
    AuditPosition pruned = head.getPruned();
    return new AuditHead(
        last.getSequence(),
        AuditLine.hex(last.getDigest()),
        new AuditHead.Position(pruned.getSequence(), AuditLine.hex(pruned.getDigest())));
  }

  private void lines(RoutingContext context) {
    Principal caller = access.require(context.request(), Permission.AUDIT_READ);
    boolean isExport = MediaTypes.accepts(context.request(), MediaTypes.NDJSON);
    Set<String> known = new TreeSet<>(AuditFilter.MEMBERS);
    known.addAll(WHERE);
    known.add(EXCLUDE);
    if (!isExport) {
      known.add("page_token"); // an export resumes with "after"
    }
    RawQuery query = RawQuery.parse(context.request().uri(), known);
    AuditFilter filter = filter(query);
    Future<Range> range =
        reader.range(
            logOf(caller, query.text("tenant")),
            query.number("after", 0, Long.MAX_VALUE - 1, 0),
            filter.sinceMs(),
            filter.untilMs());
    if (isExport) {
      Exchange exchange = new Exchange(context.request(), CorrelationId.of(context));
      long lines = query.number("limit", 1, MAX_LIMIT, Long.MAX_VALUE);
      range
          .onSuccess(found -> new AuditExport(exchange, reader, filter, found, lines).start())
          .onFailure(context::fail);
      return;
    }
    int limit = (int) query.number("limit", 1, MAX_LIMIT, USUAL_LIMIT);
    long before = pageToken(query);
    range
        .map(all -> new Range(all.tenantId(), all.first(), Math.min(all.end(), before)))
        .compose(rest -> reader.newestFirst(rest, filter, limit))
        .onComplete(page -> JsonResponse.send(context, 200, json(page)), context::fail);
  }

  private int logOf(Principal caller, @Nullable String tenant) {
    return tenant == null ? caller.tenantId() : catalogs.tenantOf(caller, tenant).getTenantId();
  }

  private AuditFilter filter(RawQuery query) {
    Map<String, String> wanted = new HashMap<>();
    for (String name : AuditFilter.MEMBERS) {
      String value = query.text(name);
      if (value != null) {
        wanted.put(name, value);
      }
    }
    String excluded = query.text(EXCLUDE);
    if (excluded != null && excluded.length() > MAX_EXCLUDE_LENGTH) {
      throw ErrorCode.INVALID_ARGUMENT.error(
          "invalid %s: it has more than %s characters".formatted(EXCLUDE, MAX_EXCLUDE_LENGTH));
    }
    return new AuditFilter(
        wanted,
        excluded == null ? List.of() : List.of(excluded.split(",")),
        timeMs(query, "since", Long.MIN_VALUE),
        timeMs(query, "until", Long.MAX_VALUE));
  }

  private long timeMs(RawQuery query, String name, long otherwise) {
    String text = query.text(name);
    return text == null ? otherwise : TimeText.parse(name, text, clock.millis()).toEpochMilli();
  }

  /** A page token is the sequence number at which the previous page stopped. */
  private static long pageToken(RawQuery query) {
    if (query.text("page_token") == null) {
      return Long.MAX_VALUE;
    }
    try {
      return query.number("page_token", 1, Long.MAX_VALUE, 0);
    } catch (QuorateException invalid) {
      throw ErrorCode.PAGE_TOKEN_INVALID.error(
          "invalid page_token: it is not from the audit log; start again without page_token",
          invalid);
    }
  }

  /** Builds a page from the lines as they are stored, byte for byte. */
  private static Buffer json(Page page) {
    Buffer text = Buffer.buffer("{\"items\":[");
    String separator = "";
    for (byte[] line : page.lines()) {
      text.appendString(separator).appendBytes(line);
      separator = ",";
    }
    text.appendString("]");
    if (page.next() > 0) {
      text.appendString(",\"next_page_token\":\"" + page.next() + "\"");
    }
    return text.appendString("}");
  }
}
