package io.quorate.gateway.ui;

import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.ui.ManualFiles.ManualFile;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/**
 * Serves the manual's site under {@code /docs/}, without authentication. The site has the admin
 * UI's host, but a generator's scripts. So its pages run in a sandbox with an opaque origin, from
 * which they can use neither the UI's session nor its storage and windows. Thread-safe; one may
 * serve all event loops.
 */
public final class ManualRoutes implements RouteModule {
  private static final String SITE = "/docs/";
  private static final String TEXT = "text/plain; charset=utf-8";

  /**
   * The sandbox must never get {@code allow-same-origin}. The hash is that of the style sheet which
   * the search dialog inserts, and changes with the generator's version.
   */
  private static final String CONTENT_SECURITY_POLICY =
      "sandbox allow-scripts; default-src 'none'; script-src 'self'; worker-src blob:;"
          + " style-src 'self' 'sha256-zV3MQ6fgtrLsb57hODGckspIoXP1cxpLFmTHZ7TV13k=';"
          + " connect-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none';"
          + " frame-ancestors 'none'";

  /** A drawing has its styles inline, and no scripts. */
  private static final String DRAWING_POLICY =
      "sandbox; default-src 'none'; style-src 'unsafe-inline'";

  /** The other files are examples, which a browser shows as text. */
  private static final Map<String, String> CONTENT_TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "json", "application/json",
          "xml", "application/xml",
          "png", "image/png",
          "svg", "image/svg+xml");

  private final ManualFiles files;

  ManualRoutes(Path archive) {
    this.files = new ManualFiles(archive);
  }

  /**
   * Reads the archive that the system property {@code quorate.manual} names, or else the one that
   * the release packages have beside the gateway's jar. Blocks, so call it only at startup.
   */
  public static ManualRoutes installed() {
    String named = System.getProperty("quorate.manual");
    if (named != null) {
      return new ManualRoutes(Path.of(named));
    }
    URL jar = ManualRoutes.class.getProtectionDomain().getCodeSource().getLocation();
    return new ManualRoutes(
        Path.of(URI.create(jar.toString())).resolveSibling("quorate-manual.zip"));
  }

  /** The site's paths for the codes of findings and errors, as JSON; empty without a site. */
  String links() {
    return files
        .find("links.json")
        .map(file -> file.plain().toString(StandardCharsets.UTF_8))
        .orElse("");
  }

  @Override
  public void mount(Router router) {
    router.get("/docs").handler(this::redirect);
    router.get(SITE + "*").handler(this::serve);
  }

  private void redirect(RoutingContext context) {
    if (context.normalizedPath().equals(SITE)) {
      context.next(); // the route "/docs" also matches "/docs/"
      return;
    }
    context.response().setStatusCode(302).putHeader(HttpHeaders.LOCATION, "." + SITE).end();
  }

  private void serve(RoutingContext context) {
    String path = context.normalizedPath().substring(SITE.length());
    String name = path.isEmpty() ? "index.html" : path;
    HttpServerResponse response =
        context
            .response()
            .putHeader(
                "Content-Security-Policy",
                name.endsWith(".svg") ? DRAWING_POLICY : CONTENT_SECURITY_POLICY)
            .putHeader("X-Content-Type-Options", "nosniff");
    files
        .find(name)
        .ifPresentOrElse(file -> send(context.request(), name, file), () -> notFound(response));
  }

  private void notFound(HttpServerResponse response) {
    response
        .setStatusCode(404)
        .putHeader(HttpHeaders.CONTENT_TYPE, TEXT)
        .end(
            files.isEmpty()
                ? "This gateway has no manual, because only the release packages contain its site."
                    + " In the sources, the manual begins with docs/README.md.\n"
                : "The manual has no such page. Its contents are at /docs/.\n");
  }

  private static void send(HttpServerRequest request, String name, ManualFile file) {
    HttpServerResponse response =
        request
            .response()
            // A sandboxed page reads the search index as from another origin.
            .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, "*")
            .putHeader(HttpHeaders.CACHE_CONTROL, "no-cache")
            .putHeader(HttpHeaders.ETAG, file.entityTag())
            .putHeader(HttpHeaders.VARY, "Accept-Encoding");
    if (file.entityTag().equals(request.getHeader(HttpHeaders.IF_NONE_MATCH))) {
      response.setStatusCode(304).end();
      return;
    }
    String extension = name.substring(name.lastIndexOf('.') + 1);
    response.putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPES.getOrDefault(extension, TEXT));
    if (UiRoutes.acceptsGzip(request)) {
      response.putHeader(HttpHeaders.CONTENT_ENCODING, "gzip").end(file.gzipped());
    } else {
      response.end(file.plain());
    }
  }
}
