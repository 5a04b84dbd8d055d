package io.quorate.storage.service.metrics;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.runtime.guard.PortGuard;
import io.quorate.storage.cluster.health.Readiness;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * {@code /livez}, {@code /readyz}, {@code /placement} and {@code /metrics}, on a port of their own
 * that users never reach. Scraping can take a while with many groups. It has its own thread,
 * because all shared workers may be waiting for a hung disk.
 */
public final class MetricsServer {
  private static final Set<HttpMethod> METHODS = Set.of(HttpMethod.GET, HttpMethod.HEAD);
  private static final String TEXT = "text/plain; charset=utf-8";
  private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

  /** Vert.x's decoder of queries would throw at an invalid escape, which leaves no response. */
  private static final Pattern VERBOSE = Pattern.compile("[?&]verbose(=|&|$)");

  private final WorkerExecutor scraper;
  private final PrometheusMeterRegistry registry;
  private final Supplier<Readiness> readiness;
  private final Supplier<Optional<String>> placement;
  private final Optional<LiveCredentials> tls;
  private final HttpServerOptions options;
  private final HttpServer server;

  /**
   * Creates the server without binding its port.
   *
   * @param placement supplies the nodes' replicas as text; empty until the catalog is known
   * @param tls for a port that other machines can reach
   */
  public MetricsServer(
      Vertx vertx,
      HostPort address,
      PrometheusMeterRegistry registry,
      Supplier<Readiness> readiness,
      Supplier<Optional<String>> placement,
      Optional<LiveCredentials> tls) {
    this.scraper = vertx.createSharedWorkerExecutor("scrape", 1);
    this.registry = registry;
    this.readiness = readiness;
    this.placement = placement;
    this.tls = tls;
    this.options =
        new HttpServerOptions()
            .setHost(address.host())
            .setPort(address.port())
            .setIdleTimeout(60)
            .setHttp2ClearTextEnabled(false);
    // Scrapers and health probes need no cluster certificate.
    tls.ifPresent(credentials -> credentials.server(options).setClientAuth(ClientAuth.NONE));
    this.server = vertx.createHttpServer(options);
  }

  public Future<Integer> start() {
    return new PortGuard(PortGuard.Bounds.OPERATORS)
        .listen(server, connection -> {}, this::handle)
        .onSuccess(bound -> tls.ifPresent(credentials -> credentials.follow(bound, options)))
        .map(HttpServer::actualPort);
  }

  public Future<Void> stop() {
    return server.close();
  }

  private void handle(HttpServerRequest request) {
    HttpServerResponse response = request.response().putHeader(HttpHeaders.CONTENT_TYPE, TEXT);
    if (!METHODS.contains(request.method())) {
      response.setStatusCode(405).putHeader(HttpHeaders.ALLOW, "GET, HEAD").end();
      return;
    }
    switch (request.path()) {
      case "/livez" -> response.end("ok\n");
      case "/readyz" -> ready(request, response);
      case "/placement" -> placement(response);
      case "/metrics" -> scrape(response);
      default -> response.setStatusCode(404).end("not found\n");
    }
  }

  private void ready(HttpServerRequest request, HttpServerResponse response) {
    Readiness now = readiness.get();
    StringBuilder text = new StringBuilder();
    if (VERBOSE.matcher(request.uri()).find()) {
      for (Readiness.Check check : now.checks()) {
        text.append(check.passed() ? "[+] " : "[-] ").append(check.name());
        text.append(": ").append(check.detail()).append('\n');
      }
      now.linkProblems()
          .forEach(problem -> text.append("[-] links failed: ").append(problem).append('\n'));
    }
    text.append(now.isReady() ? "ok\n" : "not ready\n");
    response.setStatusCode(now.isReady() ? 200 : 503).end(text.toString());
  }

  private void placement(HttpServerResponse response) {
    Optional<String> text = placement.get();
    response.setStatusCode(text.isPresent() ? 200 : 503).end(text.orElse("no catalog yet\n"));
  }

  private void scrape(HttpServerResponse response) {
    scraper
        .executeBlocking(() -> registry.scrape(), false)
        .onSuccess(text -> response.putHeader(HttpHeaders.CONTENT_TYPE, PROMETHEUS).end(text))
        .onFailure(error -> response.setStatusCode(500).end(error + "\n"));
  }
}
