package io.quorate.gateway.ui;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.fake.RoutedServer;
import io.quorate.gateway.openapi.ContractClient;
import io.vertx.core.Vertx;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ManualRoutesTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static final HttpClient HTTP = new ContractClient();
  private static final Map<String, String> SITE =
      Map.of(
          "index.html", "<h1>Contents</h1>",
          "using/JAVA.html", "<h1>Java</h1>",
          "examples/client.go", "package main",
          "images/concepts.svg", "<svg/>",
          "links.json", "{\"errors\":{}}");

  private static Path archive;
  private static int withSite;
  private static int withoutSite;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    archive = directory.resolve("manual.zip");
    try (ZipOutputStream entries = new ZipOutputStream(Files.newOutputStream(archive))) {
      for (Map.Entry<String, String> file : SITE.entrySet()) {
        entries.putNextEntry(new ZipEntry(file.getKey() + ".gz"));
        entries.write(gzip(file.getValue()));
      }
    }
    withSite = serve(archive);
    withoutSite = serve(directory.resolve("missing.zip"));
  }

  @AfterAll
  static void stop() {
    VERTX.close();
  }

  @Test
  void theRootRedirectsByARelativePathToTheContents() throws Exception {
    assertThat(get(withSite, "/docs").headers().firstValue("location")).contains("./docs/");
    assertThat(get(withSite, "/docs/").body()).asString(UTF_8).isEqualTo("<h1>Contents</h1>");
  }

  @Test
  void aPageRunsInASandboxWithoutTheOriginOfTheUi() throws Exception {
    var headers = get(withSite, "/docs/using/JAVA.html").headers();
    assertThat(headers.firstValue("content-type")).contains("text/html; charset=utf-8");
    assertThat(headers.firstValue("content-security-policy").orElseThrow())
        .startsWith("sandbox allow-scripts; default-src 'none'; script-src 'self';")
        .doesNotContain("unsafe");
  }

  @Test
  void aDrawingMayHaveStylesAndNoScripts() throws Exception {
    assertThat(
            get(withSite, "/docs/images/concepts.svg")
                .headers()
                .firstValue("content-security-policy"))
        .contains("sandbox; default-src 'none'; style-src 'unsafe-inline'");
  }

  @Test
  void anExampleIsText() throws Exception {
    assertThat(get(withSite, "/docs/examples/client.go").headers().firstValue("content-type"))
        .contains("text/plain; charset=utf-8");
  }

  @Test
  void aBrowserGetsACompressedFile() throws Exception {
    HttpResponse<byte[]> page = get(withSite, "/docs/index.html", "Accept-Encoding", "gzip, br");
    assertThat(page.headers().firstValue("content-encoding")).contains("gzip");
    assertThat(page.body()).isEqualTo(gzip("<h1>Contents</h1>"));
  }

  @ParameterizedTest
  @CsvSource({"gzip;q=0.8, true", "gzip; q=0.05, true", "gzip;q=0, false", "gzip; q=0.0, false"})
  void onlyAWeightOfZeroRejectsGzip(String accepted, boolean isCompressed) throws Exception {
    var headers = get(withSite, "/docs/index.html", "Accept-Encoding", accepted).headers();
    assertThat(headers.firstValue("content-encoding").isPresent()).isEqualTo(isCompressed);
  }

  @Test
  void aFileIsInflatedOnlyOnce() {
    ManualFiles.ManualFile file = new ManualFiles(archive).find("index.html").orElseThrow();
    assertThat(file.plain()).isSameAs(file.plain());
  }

  @Test
  void onlyAFileWithAnotherTagIsSentAgain() throws Exception {
    String tag = get(withSite, "/docs/index.html").headers().firstValue("etag").orElseThrow();
    assertThat(get(withSite, "/docs/index.html", "If-None-Match", tag).statusCode()).isEqualTo(304);
    assertThat(get(withSite, "/docs/using/JAVA.html", "If-None-Match", tag).statusCode())
        .isEqualTo(200);
  }

  @Test
  void otherPathsAreNotFound() throws Exception {
    for (String path : List.of("/docs/using/", "/docs/index.html.gz", "/docs/GONE.html")) {
      HttpResponse<byte[]> response = get(withSite, path);
      assertThat(response.statusCode()).as(path).isEqualTo(404);
      assertThat(response.body()).asString(UTF_8).startsWith("The manual has no such page.");
    }
    assertThat(RawHttp.once(withSite, "GET", "/docs/../manual.zip", null, null).status())
        .isEqualTo(404);
  }

  @Test
  void aGatewayWithoutTheSiteSaysSo() throws Exception {
    HttpResponse<byte[]> response = get(withoutSite, "/docs/");
    assertThat(response.statusCode()).isEqualTo(404);
    assertThat(response.body()).asString(UTF_8).startsWith("This gateway has no manual");
  }

  @Test
  void theUiGetsLinksOnlyWithTheSite() throws Exception {
    assertThat(get(withSite, "/ui/").body())
        .asString(UTF_8)
        .contains("<meta name=\"manual\" content=\"{&quot;errors&quot;:{}}\">");
    assertThat(get(withoutSite, "/ui/").body())
        .asString(UTF_8)
        .contains("<meta name=\"manual\" content=\"\">");
  }

  @Test
  void aDamagedArchiveIsReported(@TempDir Path directory) throws IOException {
    Path damaged = Files.writeString(directory.resolve("manual.zip"), "cut off");
    assertThatThrownBy(() -> new ManualRoutes(damaged))
        .hasMessageContaining(damaged + " can't be read");
  }

  private static int serve(Path site) {
    ManualRoutes manual = new ManualRoutes(site);
    return RoutedServer.start(VERTX, manual, new UiRoutes(manual)).actualPort();
  }

  private static HttpResponse<byte[]> get(int port, String path, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  private static byte[] gzip(String text) throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
      gzip.write(text.getBytes(UTF_8));
    }
    return compressed.toByteArray();
  }
}
