package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.ColorScheme;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The UI before 50 nodes with 1,000 groups, whose logs all grow. */
@LongTest
final class LargeClusterUiIT {
  private static final int OPEN_PAGES = 100;
  private static final int MEASURED_SECONDS = 20;

  /** Of a core, for all open pages together, of a cluster of usual size. */
  private static final double MOST_CPU = 0.05;

  /** The same of the large one, which the gateway has to look at for the first page already. */
  private static final double MOST_CPU_LARGE = 0.3;

  private static final LongAdder RECEIVED = new LongAdder();

  private static Chromium chromium;
  private static GatewayOnFakes cluster;

  @BeforeAll
  static void start() {
    chromium = Chromium.start();
    cluster = new GatewayOnFakes(50, 1_000);
  }

  @AfterAll
  static void stop() {
    cluster.close();
    chromium.close();
  }

  @Test
  void thePageStaysSmooth() {
    try (Screen screen =
        new Screen(chromium.browser(), cluster.url(), ColorScheme.LIGHT, Screen.WIDE)) {
      screen.open("/ui/groups").signIn("system", cluster.username(), cluster.password());
      screen.waitForText("Show more of 1,001");
      screen.page.evaluate(
          "window.busy = 0; new PerformanceObserver(list => list.getEntries().forEach("
              + "task => window.busy += task.duration)).observe({entryTypes: ['longtask']})");
      screen.page.waitForTimeout(10_000);
      double busy = ((Number) screen.page.evaluate("window.busy")).doubleValue() / 10_000;
      screen.shoot("large-groups");
      System.out.printf(java.util.Locale.ROOT, "busy with long tasks: %.1f %%%n", 100 * busy);
      screen.page.getByPlaceholder("Name, node or tenant").fill("g999");
      screen.waitForText("g999");
      assertThat(busy).isLessThan(0.2);
      assertThat(screen.complaints()).isEmpty();
    }
  }

  @Test
  void openPagesCostAGatewayLittle() throws IOException, InterruptedException {
    try (GatewayOnFakes usual = new GatewayOnFakes(3, 4)) {
      assertThat(costOfOpenPages(usual)).isLessThan(MOST_CPU);
    }
    assertThat(costOfOpenPages(cluster)).isLessThan(MOST_CPU_LARGE);
  }

  private static double costOfOpenPages(GatewayOnFakes cluster)
      throws IOException, InterruptedException {
    HttpClient http = HttpClient.newHttpClient();
    HttpResponse<String> login =
        http.send(
            HttpRequest.newBuilder(URI.create(cluster.url() + "/v1/auth/login"))
                .header("Content-Type", "application/json")
                .POST(
                    HttpRequest.BodyPublishers.ofString(
                        "{\"tenant\":\"system\",\"username\":\"%s\",\"password\":\"%s\"}"
                            .formatted(cluster.username(), cluster.password())))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    String token = login.body().replaceAll(".*\"access_token\":\"([^\"]*)\".*", "$1");
    double alone = cpu(cluster);
    List<InputStream> streams = new ArrayList<>();
    for (int i = 0; i < OPEN_PAGES; i++) {
      HttpRequest events =
          HttpRequest.newBuilder(URI.create(cluster.url() + "/admin/v1/events"))
              .header("Authorization", "Bearer " + token)
              .build();
      streams.add(http.send(events, HttpResponse.BodyHandlers.ofInputStream()).body());
    }
    for (InputStream stream : streams) {
      Thread reader = new Thread(() -> readAll(stream));
      reader.setDaemon(true);
      reader.start();
    }
    // By then the first overviews are sent, and what sends them is compiled.
    TimeUnit.SECONDS.sleep(40);
    RECEIVED.reset();
    double beside = cpu(cluster);
    System.out.printf(
        java.util.Locale.ROOT,
        "CPU of the gateway: %.1f %%, with %s open pages %.1f %%; they received %,d KiB/s%n",
        100 * alone,
        OPEN_PAGES,
        100 * beside,
        RECEIVED.sum() / MEASURED_SECONDS / 1_024);
    return beside - alone;
  }

  private static void readAll(InputStream stream) {
    try (stream) {
      byte[] part = new byte[1 << 16];
      for (int read = 0; read >= 0; read = stream.read(part)) {
        RECEIVED.add(read);
      }
    } catch (IOException ended) {
      // With the gateway.
      return;
    }
  }

  /** Of a core, over some seconds. */
  private static double cpu(GatewayOnFakes cluster) throws InterruptedException {
    long before = cluster.gatewayCpu().toNanos();
    long start = System.nanoTime();
    TimeUnit.SECONDS.sleep(MEASURED_SECONDS);
    return (double) (cluster.gatewayCpu().toNanos() - before) / (System.nanoTime() - start);
  }
}
