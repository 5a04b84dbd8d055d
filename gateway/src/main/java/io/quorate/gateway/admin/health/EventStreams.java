package io.quorate.gateway.admin.health;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.admin.JobInfo;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.MediaTypes;
import io.quorate.gateway.problem.CorrelationId;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Server-sent events that notify the UI: the whole cluster overview at most once a second when it
 * changed, and otherwise a heartbeat, so that a page knows that it is current.
 *
 * <p>Backpressure: nothing is buffered for a slow client. It is skipped while its socket is full
 * and then gets the newest overview; after {@value #MAX_STALLED_TICKS} seconds without progress it
 * is disconnected. Each tick authorizes the caller again, so an expired or revoked session loses
 * its stream at once. One per event loop; the timer runs only while there are clients.
 */
public final class EventStreams {
  static final int MAX_STREAMS = 256;

  private static final long TICK_MS = 1_000;
  private static final int MAX_STALLED_TICKS = 15;
  private static final long NO_TIMER = -1;

  /** Average bandwidth per client, so that a thousand groups' counters aren't sent every second. */
  private static final long BYTES_PER_SECOND = 64 << 10;

  private final Vertx vertx;
  private final Access access;
  private final Supplier<Future<ClusterView>> views;
  private final Supplier<Optional<ClusterView>> recent;
  private final Set<Client> clients = new LinkedHashSet<>();
  private long timer = NO_TIMER;
  private boolean asking;

  /** When the next overview is due, unless the cluster's state changes earlier. */
  private long dueNanos = System.nanoTime();

  private List<?> lastState = List.of();

  /** The newest view that was sent; clients that connect within the same second get it too. */
  private @Nullable Overview newest;

  /**
   * The streams of one event loop.
   *
   * @param views probes the nodes, or joins a probe in flight
   * @param recent the last view, sent to a new client while a probe waits for an unresponsive node
   */
  public EventStreams(
      Vertx vertx,
      Access access,
      Supplier<Future<ClusterView>> views,
      Supplier<Optional<ClusterView>> recent) {
    this.vertx = vertx;
    this.access = access;
    this.views = views;
    this.recent = recent;
  }

  /**
   * A view with its encoded event.
   *
   * @param comparable the view's JSON without volatile fields, to detect changes
   */
  private record Overview(ClusterView view, String comparable, Buffer event) {
    static Overview of(ClusterView view) {
      return new Overview(
          view, EventStreams.comparable(view), EventStreams.event("overview", view));
    }
  }

  private static final class Client {
    final HttpServerRequest request;

    /** Looks up the job that the client follows; null if it follows the whole cluster. */
    final @Nullable Supplier<Future<JobInfo>> job;

    String lastSent = "";
    @Nullable JobInfo lastJob;

    /** Whether the client missed the last overview because its socket was full. */
    boolean missed;

    int stalledTicks;

    Client(HttpServerRequest request, @Nullable Supplier<Future<JobInfo>> job) {
      this.request = request;
      this.job = job;
    }

    Permission permission() {
      return job == null ? Permission.CLUSTER_VIEW : Permission.BACKUP_VIEW;
    }

    HttpServerResponse response() {
      return request.response();
    }
  }

  /**
   * Turns a request of an authorized caller into a stream. A job's stream sends {@code job} at once
   * and on each change, and ends with the job.
   *
   * <p>Tenant owners can follow jobs, so job streams are rejected at half the limit, which reserves
   * the rest for staff.
   *
   * @param job the job to follow; null for the whole cluster
   * @throws QuorateException TOO_MANY_REQUESTS
   */
  public void open(RoutingContext context, @Nullable Supplier<Future<JobInfo>> job) {
    if (clients.size() >= (job == null ? MAX_STREAMS : MAX_STREAMS / 2)) {
      throw ErrorCode.TOO_MANY_REQUESTS.error(
          "too many event streams at this gateway; close one, or retry later");
    }
    CorrelationId.of(context);
    Client client = new Client(context.request(), job);
    HttpServerResponse response = client.response();
    response
        .setChunked(true)
        .putHeader(HttpHeaders.CONTENT_TYPE, MediaTypes.EVENT_STREAM)
        .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
        .putHeader("X-Accel-Buffering", "no");
    if (HttpMethod.HEAD.equals(client.request.method())) {
      response.end();
      return;
    }
    response.closeHandler(gone -> remove(client));
    response.exceptionHandler(broken -> remove(client));
    HttpConnection connection = client.request.connection();
    connection.shutdownHandler(leaving -> endAll(connection));
    clients.add(client);
    response.writeHead();
    recent.get().ifPresent(view -> publish(Set.of(client), Future.succeededFuture(view), true));
    views.get().onComplete(view -> publish(Set.of(client), view, true));
    if (timer == NO_TIMER) {
      timer = vertx.setPeriodic(TICK_MS, tick -> tick());
    }
  }

  private void tick() {
    if (asking) {
      return; // the previous tick's probe is still in flight
    }
    asking = true;
    views
        .get()
        .onComplete(view -> {
          asking = false;
          publish(clients, view, view.succeeded() && isDue(state(view.result())));
        });
  }

  private boolean isDue(List<?> state) {
    boolean changed = !state.equals(lastState);
    lastState = state;
    return changed || System.nanoTime() - dueNanos >= 0;
  }

  /** Sends the overview to clients whose last one differs, and a heartbeat to the others. */
  private void publish(Set<Client> to, AsyncResult<ClusterView> view, boolean whole) {
    Overview overview = whole && view.succeeded() ? overview(view.result()) : null;
    if (to.size() == clients.size() && overview != null) {
      long nanos = TimeUnit.SECONDS.toNanos(overview.event().length()) / BYTES_PER_SECOND;
      dueNanos = System.nanoTime() + nanos;
    }
    for (Client client : new ArrayList<>(to)) {
      if (!mayGoOn(client)) {
        client.missed |= overview != null;
        continue;
      }
      if (client.job != null) {
        client.job.get().onComplete(found -> publish(client, found, view));
        continue;
      }
      Overview due = client.missed ? newest : overview;
      client.missed = false;
      if (due == null || client.lastSent.equals(due.comparable())) {
        client.response().write(heartbeat(view));
      } else {
        client.lastSent = due.comparable();
        client.response().write(due.event());
      }
    }
  }

  private void publish(Client client, AsyncResult<JobInfo> found, AsyncResult<ClusterView> view) {
    HttpServerResponse response = client.response();
    if (!clients.contains(client)) {
      return; // the client has disconnected
    }
    JobInfo job = found.succeeded() ? found.result() : client.lastJob;
    response.write(job == null || job.equals(client.lastJob) ? heartbeat(view) : event("job", job));
    client.lastJob = job;
    if (job != null && job.hasEnded()) {
      remove(client);
      response.end();
    }
  }

  private Overview overview(ClusterView view) {
    Overview known = newest;
    if (known == null || !view.equals(known.view())) {
      known = Overview.of(view);
      newest = known;
    }
    return known;
  }

  /**
   * Whether the client can be written to now. Closes its stream if it is no longer authorized or
   * has stalled too long.
   */
  private boolean mayGoOn(Client client) {
    HttpServerResponse response = client.response();
    if (response.closed() || response.ended() || !clients.contains(client)) {
      remove(client);
      return false;
    }
    try {
      access.require(client.request, client.permission());
    } catch (QuorateException ended) {
      remove(client);
      response.end(event("ended", Map.of("code", ended.code().code())));
      return false;
    }
    if (response.writeQueueFull()) {
      client.stalledTicks++;
      if (client.stalledTicks > MAX_STALLED_TICKS) {
        remove(client);
        Exchange.abort(response);
      }
      return false;
    }
    client.stalledTicks = 0;
    return true;
  }

  /** Closes a connection's streams, which would otherwise delay a graceful shutdown. */
  private void endAll(HttpConnection connection) {
    for (Client client : new ArrayList<>(clients)) {
      if (client.request.connection().equals(connection)) {
        remove(client);
        client.response().end();
      }
    }
  }

  private void remove(Client client) {
    clients.remove(client);
    if (clients.isEmpty() && timer != NO_TIMER) {
      vertx.cancelTimer(timer);
      timer = NO_TIMER;
    }
  }

  /** The parts of a view whose changes are pushed without delay. */
  private static List<?> state(ClusterView view) {
    return List.of(
        view.health().state(),
        view.health().findings(),
        view.groups().stream().map(group -> String.valueOf(group.leader())).toList(),
        view.jobs().stream().map(job -> job.jobId() + job.state()).toList());
  }

  /** The view's JSON without volatile fields, which change even when nothing happens. */
  private static String comparable(ClusterView view) {
    ObjectNode json = ApiJson.MAPPER.valueToTree(view);
    json.remove("checked_at");
    json.withObject("/health").remove("checked_at");
    json.withArray("/nodes").forEach(node -> ((ObjectNode) node).remove("uptime_ms"));
    json.withArray("/groups")
        .forEach(group ->
            group
                .path("members")
                .forEach(member -> ((ObjectNode) member).remove("last_contact_ms")));
    return json.toString();
  }

  private static Buffer heartbeat(AsyncResult<ClusterView> view) {
    return event(
        "heartbeat", view.succeeded() ? Map.of("checked_at", view.result().checkedAt()) : Map.of());
  }

  private static Buffer event(String name, Object data) {
    return Buffer.buffer("event: " + name + "\ndata: ")
        .appendBuffer(ActionRoutes.json(data))
        .appendString("\n\n");
  }
}
