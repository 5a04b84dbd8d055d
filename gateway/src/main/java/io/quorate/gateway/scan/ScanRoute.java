package io.quorate.gateway.scan;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.proto.error.QuorateException.invalidField;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.LineResponse;
import io.quorate.gateway.http.MediaTypes;
import io.quorate.gateway.http.RawQuery;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.scan.ScanRange;
import io.quorate.model.watch.Positions;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Limits;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/kv}: a page of keys, as one JSON object or as lines. One per event loop. */
public final class ScanRoute {
  static final int DEFAULT_LIMIT = 100;

  private static final Set<String> PARAMETERS =
      Set.of(
          "prefix",
          "start",
          "end",
          "limit",
          "keys_only",
          "reverse",
          "page_token",
          "before",
          "consistency",
          "delimiter",
          "contains",
          "count",
          "details");

  private static final String AS_OF = "Quorate-As-Of";
  private static final String POSITION = "Quorate-Position";
  private static final byte[] NO_BOUND = {};

  /**
   * A page ends with the row that fills its buffer reservation, at most this size, or on timeout.
   */
  private static final long MAX_PAGE_BYTES = 4L << 20;

  private static final long MIN_PAGE_BYTES = 64L << 10;
  private static final long USUAL_ROW_BYTES = 128;

  /** The response buffer has room for at least so many large pages. */
  private static final int LEAST_PAGES = 32;

  private static final long PAGE_NANOS = 2_000_000_000L;

  /** Listings are for people, who would rather see the first rows early. */
  private static final long LISTING_NANOS = 500_000_000L;

  /** Each large folder takes a round of small fetches. So many count as one more request. */
  static final int ROUNDS_PER_REQUEST = 10;

  private static final int RETRY_DELAY_MS = 5;

  /** A tenant may queue as many pages as there are free places, so one tenant gets half. */
  private static final int MAX_QUEUED = 2_000;

  private final DataPlane plane;
  private final List<Page> queued = new ArrayList<>();
  private final Map<Integer, Integer> queuedOf = new HashMap<>();

  public ScanRoute(DataPlane plane) {
    this.plane = plane;
  }

  /** One page request and its deadline. */
  private record Page(
      Exchange exchange,
      int tenantId,
      ScanRange range,
      Listing listing,
      boolean hasDetails,
      int limit,
      @Nullable PageToken token,
      @Nullable ReadPoint point,
      long deadlineNanos) {}

  /**
   * Handles a GET or HEAD.
   *
   * @throws QuorateException if the request is invalid or not authorized
   */
  public void handle(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_READ);
    RawQuery query = exchange.query(PARAMETERS);
    Listing listing = Listing.of(query);
    boolean hasDetails = query.flag("details");
    if (hasDetails && (query.flag("keys_only") || query.flag("reverse") || listing.counts())) {
      throw invalidField("details", "can't be combined with keys_only, reverse or count");
    }
    boolean keysOnly = query.flag("keys_only") || listing.isSearch() || hasDetails;
    ScanRange range = range(query, keysOnly, query.flag("reverse"));
    Authorizer.requireRead(caller, range.start(), range.end());
    String token = query.text("page_token");
    ReadPoint point = readPoint(query);
    long fingerprint = Scanner.fingerprint(range, point, listing);
    Page page =
        new Page(
            exchange,
            caller.tenantId(),
            range,
            listing,
            hasDetails,
            (int) query.number("limit", 1, Limits.MAX_SCAN_ROWS, DEFAULT_LIMIT),
            token == null ? null : PageToken.decode(token, caller.tenantId(), fingerprint),
            query.text("consistency") == null && point == null && token == null
                ? ReadPoint.byDefault(plane.dispatcher(), caller.tenantId(), range)
                : point,
            plane.deadline());
    if (MediaTypes.accepts(exchange.request(), MediaTypes.NDJSON)) {
      if (!listing.isPlain() || hasDetails) {
        throw invalid(
            "delimiter, contains, count and details have no NDJSON form; accept application/json");
      }
      Scanner scanner = scanner(page);
      Runnable stillMay =
          () -> plane.requireStillReads(caller, exchange, range.start(), range.end());
      LineStream lines = new LineStream(plane, scanner, page.limit(), stillMay);
      new LineResponse(
              exchange,
              "no-cache",
              () ->
                  lines
                      .next()
                      .map(piece -> {
                        statePoint(exchange, scanner);
                        return piece;
                      }))
          .send();
    } else {
      respond(page);
    }
  }

  /**
   * Parses {@code prefix}, or {@code start} and {@code end}; without them the range is all keys.
   */
  public static ScanRange range(RawQuery query, boolean keysOnly, boolean reverse) {
    byte[] prefix = query.bytes("prefix");
    byte[] start = query.bytes("start");
    byte[] end = query.bytes("end");
    if (prefix == null) {
      return new ScanRange(
          start == null ? NO_BOUND : start, end == null ? NO_BOUND : end, keysOnly, reverse);
    }
    if (start != null || end != null) {
      throw invalidField("prefix", "excludes 'start' and 'end'");
    }
    return ScanRange.ofPrefix(prefix, keysOnly, reverse);
  }

  private Scanner scanner(Page page) {
    return new Scanner(
        plane.dispatcher(),
        page.tenantId(),
        page.range(),
        false,
        page.token(),
        page.point(),
        page.listing());
  }

  /**
   * A large page waits for room rather than shrink far, since each page searches all shards again.
   */
  private long leastBytes(Page page) {
    long wanted =
        Math.min(page.limit() * USUAL_ROW_BYTES, plane.answers().limitBytes() / LEAST_PAGES);
    return Math.max(MIN_PAGE_BYTES, wanted);
  }

  private void respond(Page page) {
    BufferBudget.Share buffers = plane.answers().of(page.tenantId());
    long reserved = buffers.reservePart(leastBytes(page), MAX_PAGE_BYTES);
    if (reserved == 0) {
      enqueue(page);
      return;
    }
    Future.succeededFuture()
        .compose(now ->
            page.hasDetails()
                // A move between the rows and their details makes both be read again.
                ? plane
                    .dispatcher()
                    .retryStale(page.tenantId(), page.deadlineNanos(), () -> read(page, reserved))
                : read(page, reserved))
        .onComplete(sent -> buffers.release(reserved))
        .onFailure(page.exchange()::fail);
  }

  private Future<Void> read(Page page, long reserved) {
    long now = plane.nanoTime();
    Scanner scanner = scanner(page);
    Listing listing = page.listing();
    long endNanos = now + (listing.isPlain() ? PAGE_NANOS : LISTING_NANOS);
    Scanner.Budget budget =
        new Scanner.Budget(page.limit(), reserved, endNanos, page.deadlineNanos() - now);
    Runnable charge = () -> plane.rateLimit().more(page.tenantId(), 1);
    Future<ScanPage> rows =
        listing.isSearch()
            ? new KeySearch(scanner, listing, budget, plane::nanoTime, charge).read()
            : scanner.next(budget).map(chunk -> ScanPage.of(scanner, chunk));
    if (listing.hasFolders()) {
      rows.onComplete(
          read -> plane.rateLimit().more(page.tenantId(), scanner.rounds() / ROUNDS_PER_REQUEST));
    }
    return rows.compose(read ->
        page.hasDetails()
            ? sendWithDetails(page, scanner, read, reserved)
            : send(page, scanner, read, null));
  }

  private Future<Void> sendWithDetails(Page page, Scanner scanner, ScanPage read, long reserved) {
    long now = plane.nanoTime();
    long leftNanos = page.deadlineNanos() - now;
    long endNanos = now + Math.min(PAGE_NANOS, leftNanos / 2);
    PageDetails details =
        new PageDetails(
            scanner,
            new Scanner.Budget(page.limit(), reserved, endNanos, leftNanos),
            plane::nanoTime);
    return details
        .read(read.rows(), page.listing())
        .onComplete(done -> plane.rateLimit().more(page.tenantId(), details.requests()))
        .compose(done -> send(page, scanner, read, details));
  }

  /** Queues a page until buffer space frees up, usually in milliseconds. All share one timer. */
  private void enqueue(Page page) {
    // A page that started just before its deadline would waste its fetches.
    boolean isLate = page.deadlineNanos() - plane.nanoTime() <= plane.timeoutNanos() / 2;
    if (isLate || queuedOf.getOrDefault(page.tenantId(), 0) >= MAX_QUEUED - queued.size()) {
      throw ErrorCode.OVERLOADED.error("too many scans in progress at this gateway; retry later");
    }
    queued.add(page);
    queuedOf.merge(page.tenantId(), 1, Integer::sum);
    if (queued.size() == 1) {
      plane.dispatcher().timer().schedule(RETRY_DELAY_MS, this::retryQueued);
    }
  }

  /** Retries the queued pages in order; those that still get no buffer space are requeued. */
  private void retryQueued() {
    List<Page> pages = queued.stream().filter(page -> page.exchange().open()).toList();
    queued.clear();
    queuedOf.clear();
    for (Page page : pages) {
      try {
        respond(page);
      } catch (RuntimeException e) {
        page.exchange().fail(e);
      }
    }
  }

  /** Sends a page; completes when it is written or the client has disconnected. */
  private Future<Void> send(
      Page page, Scanner scanner, ScanPage read, @Nullable PageDetails details) {
    return plane
        .toSerializeReserved(page.tenantId(), read.rows(), read)
        .compose(rows -> write(page, scanner, rows, details));
  }

  private static Future<Void> write(
      Page page, Scanner scanner, ScanPage read, @Nullable PageDetails details) {
    Exchange exchange = page.exchange();
    if (!exchange.open()) {
      return Future.succeededFuture();
    }
    exchange.response().putHeader(HttpHeaders.CACHE_CONTROL, "no-cache");
    statePoint(exchange, scanner);
    String warning = exchange.response().headers().get(RawQuery.WARNING_HEADER);
    return exchange.json(read.json(scanner, page.listing(), details, warning)).otherwiseEmpty();
  }

  private static void statePoint(Exchange exchange, Scanner scanner) {
    if (exchange.open() && !exchange.response().headWritten()) {
      exchange.response().putHeader(POSITION, Positions.of(scanner.revisions()).text());
      scanner.asOf().ifPresent(asOf -> exchange.response().putHeader(AS_OF, asOf.toString()));
    }
  }

  private @Nullable ReadPoint readPoint(RawQuery query) {
    String before = query.text("before");
    String consistency = query.text("consistency");
    if (consistency == null || consistency.equals("linearizable")) {
      return before == null ? null : ReadPoint.before(before, plane.dispatcher().timer());
    } else if (!consistency.equals("snapshot")) {
      throw invalidField("consistency", "of a scan must be linearizable or snapshot");
    } else if (before != null) {
      throw invalidField(
          "before", "can't be combined with consistency=snapshot, which reads the present");
    }
    return new ReadPoint.Snapshot(true);
  }
}
