package io.quorate.system.acceptance.ui;

import static com.microsoft.playwright.options.WaitForSelectorState.HIDDEN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.client.Kv;
import io.quorate.client.Lease;
import io.quorate.client.Lock;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.ReadOptions;
import io.quorate.client.RetryPolicy;
import io.quorate.client.Watch;
import io.quorate.client.WatchRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * The Java client, {@code kv watch} and the web UI run through five token lifetimes and history
 * windows, with a restart of the gateway. {@code system-test/etcd-endurance} does the same with
 * etcd's clients.
 *
 * <p>Each {@code start} method returns the check of what it has started. Each activity has its own
 * client, because the writers' refreshes would hide an expired token from the others.
 */
@LongTest
final class EnduranceIT {
  private static final int WRITERS = 50;
  private static final Duration TTL = Duration.ofSeconds(45);
  private static final Duration RUN_LIMIT = Duration.ofMinutes(10);
  private static final byte[] QUIET = "quiet/key".getBytes(UTF_8);
  private static final byte[] VALUE = "last".getBytes(UTF_8);
  private static final String REFRESH = "/ui/session/refresh";
  private static final String RECORD_ALERTS =
      """
      window.alerts = new Set();
      new MutationObserver(() => document.querySelectorAll('[role=alert], dialog')
          .forEach((shown) => alerts.add((shown.querySelector('code') ?? shown).textContent)))
        .observe(document.body, { subtree: true, childList: true, characterData: true });
      """;

  private final ExecutorService background = Executors.newCachedThreadPool();
  private final List<QuorateClient> clients = new ArrayList<>();

  @AfterEach
  void stop() {
    background.shutdownNow();
    clients.forEach(QuorateClient::close);
  }

  @Test
  void clientsOutlastTheirTokensTheHistoryAndTheGateway() throws Exception {
    Map<String, String> timers = timers();
    double windowMs = Double.parseDouble(timers.get("QUORATE_RAFT_HISTORY_MS"));
    try (Chromium chromium = Chromium.start();
        DevCluster cluster =
            DevCluster.start(
                "endurance", new DevCluster.Options(1, 2, timers, false).forBusyMachine());
        Screen screen =
            new Screen(
                chromium.browser(),
                cluster.url().toString().replaceFirst("/$", ""),
                ColorScheme.LIGHT,
                Screen.WIDE)) {
      List<Executable> checks =
          List.of(
              startCliWatch(cluster),
              startWatch(byPassword(cluster)),
              startLease(byApiKey(cluster, "lease")),
              startLock(byPassword(cluster), byApiKey(cluster, "waiter")),
              startWriters(cluster),
              startUi(cluster, screen));
      Kv kv = byPassword(cluster).kv();
      long revision = kv.put("probe", VALUE).modRevision();
      // No setting shortens the life of a signing key.
      new Cli(cluster, cluster.signIn("system"))
          .runInProcess("signing-key", "rotate", "--publish-for", "10s")
          .orFail();

      screen.page.waitForTimeout(2 * windowMs);
      awaitCompaction(kv, "probe", revision);
      assertThat(alerts(screen.page)).isEmpty();
      restartGateway(cluster, screen.page);
      screen.page.waitForTimeout(3 * windowMs);
      var _ = kv.put(QUIET, VALUE);

      Assertions.assertAll(checks);
    }
  }

  private static Map<String, String> timers() throws IOException {
    Map<String, String> timers = new HashMap<>();
    Files.readAllLines(Path.of("etcd/endurance/timers.env")).stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split("=", 2))
        .forEach(setting -> timers.put(setting[0], setting[1]));
    // By design, a sign-in by password ends with its session, and the UI's also with its token.
    timers.put("QUORATE_AUTH_SESSION_MS", Long.toString(RUN_LIMIT.toMillis()));
    timers.put("QUORATE_AUTH_ACCESS_TOKEN_MS", timers.get("QUORATE_RAFT_HISTORY_MS"));
    return timers;
  }

  private static void awaitCompaction(Kv kv, String key, long revision) throws Exception {
    Await.until(
        "the start of the watches is compacted",
        () -> catchThrowable(() -> kv.get(key.getBytes(UTF_8), ReadOptions.atRevision(revision))),
        error -> error instanceof QuorateException e && e.code() == ErrorCode.REVISION_COMPACTED);
  }

  /** Begins after a refresh of the UI's token, which has to outlast the outage. */
  private static void restartGateway(DevCluster cluster, Page page) throws Exception {
    page.waitForResponse("**" + REFRESH, () -> {});
    cluster.gateway().terminate();
    cluster.gateway().restart();
    System.out.println("the gateway serves again after " + cluster.awaitServing() + " ms");
    page.locator("[role=alert]").waitFor(new Locator.WaitForOptions().setState(HIDDEN));
    assertThat(alerts(page)).contains("no_answer").isSubsetOf("no_answer", "unavailable");
    page.evaluate("alerts.clear()");
  }

  private Executable startCliWatch(DevCluster cluster) throws Exception {
    Map<String, String> environment = new HashMap<>(cluster.distribution().environment());
    environment.put("XDG_CONFIG_HOME", cluster.data().resolve("cli").toString());
    String password = cluster.data().resolve("admin.password").toString();
    List<String> login =
        cluster
            .distribution()
            .command(
                "login",
                cluster.url().toString(),
                "--tenant=default",
                "--user=admin",
                "--password-file=" + password);
    Command.run(login, environment, Await.PATIENCE).orFail();
    List<String> watch =
        cluster.distribution().command("kv", "watch", "--prefix=quiet/", "--count=1");
    Future<Command.Ended> ended =
        background.submit(() -> Command.run(watch, environment, RUN_LIMIT));
    awaitFirstWatch(cluster);
    return () -> {
      Command.Ended result = ended.get(1, MINUTES).orFail();
      assertThat(result.out()).matches("put +quiet/key .* last\n");
      assertThat(result.err()).isEmpty();
    };
  }

  private static void awaitFirstWatch(DevCluster cluster) throws Exception {
    String address =
        Json.parse(Files.readString(cluster.data().resolve("cluster.json")))
            .at("/gateway/metrics")
            .asText();
    Await.untilTrue(
        "the watch is open",
        () -> {
          try (var metrics = URI.create("http://" + address + "/metrics").toURL().openStream()) {
            return new String(metrics.readAllBytes(), UTF_8)
                .contains("quorate_gateway_watches{state=\"live\"} 1");
          }
        });
  }

  private static Executable startWatch(QuorateClient client) {
    Watch watch = client.kv().watch(WatchRequest.key(QUIET));
    return () -> {
      try (watch) {
        assertThat(watch.next(Duration.ofMinutes(1)).orElseThrow().changes())
            .extracting(change -> change.put().requireValue())
            .containsExactly(VALUE);
      }
    };
  }

  private static Executable startLease(QuorateClient client) {
    byte[] key = "leased".getBytes(UTF_8);
    Lease lease = client.leases().hold(TTL, key);
    var _ = client.kv().put(key, VALUE, PutOptions.DEFAULT.endsWith(lease));
    return () -> {
      try (lease) {
        assertThat(lease.onLost()).isNotDone();
        assertThat(client.kv().get(key)).isPresent();
      }
    };
  }

  private Executable startLock(QuorateClient holder, QuorateClient waiter) throws Exception {
    Lock held = holder.locks().lock("lock", TTL);
    Future<Lock> acquired = background.submit(() -> waiter.locks().lock("lock", TTL));
    var queue =
        Await.until("the waiter waits", () -> holder.locks().queue("lock"), all -> all.size() == 2);
    return () -> {
      assertThat(held.onLost()).isNotDone();
      assertThat(acquired).isNotDone();
      assertThat(holder.locks().queue("lock")).usingRecursiveComparison().isEqualTo(queue);
      held.close();
      acquired.get(1, MINUTES).close();
    };
  }

  /** The writers retry for longer than the outage, so each increment must apply exactly once. */
  private Executable startWriters(DevCluster cluster) {
    RetryPolicy retries = new RetryPolicy(100, Duration.ofMillis(50), Duration.ofSeconds(2));
    QuorateClient client =
        open(QuorateClient.builder(cluster.url()).retries(retries).timeout(Duration.ofMinutes(1)));
    var _ = client.auth().login("default", "admin", cluster.password());
    AtomicBoolean finish = new AtomicBoolean();
    List<Future<Long>> writers =
        IntStream.range(0, WRITERS)
            .mapToObj(n -> background.submit(() -> count(client.kv(), "counter-" + n, finish)))
            .toList();
    return () -> {
      finish.set(true);
      long writes = 0;
      for (Future<Long> writer : writers) {
        writes += writer.get(1, MINUTES);
      }
      System.out.println(writes + " writes");
    };
  }

  private static long count(Kv kv, String key, AtomicBoolean finish) throws InterruptedException {
    long count = 0;
    while (!finish.get()) {
      assertThat(kv.increment(key, 1).count()).isEqualTo(++count);
      Thread.sleep(500);
    }
    return count;
  }

  private static Executable startUi(DevCluster cluster, Screen screen) {
    screen.open("/ui/keys?prefix=quiet/").signIn("default", "admin", cluster.password());
    screen.button("Watch changes").waitFor();
    // A reloaded page has to find out when its token expires, and to retry a refresh before that.
    screen.failNext(REFRESH);
    screen.page.reload();
    screen.button("Watch changes").click();
    screen.waitForText("None since you began to watch.");
    screen.page.evaluate(RECORD_ALERTS);
    return () -> {
      screen.waitForText("quiet/key");
      assertThat(screen.page.locator(".changes li").count()).isEqualTo(1);
      assertThat(alerts(screen.page)).isEmpty();
      assertThat(screen.complaints()).isEmpty();
    };
  }

  /** Returns the error codes and dialogs that the page has shown, however briefly. */
  private static List<Object> alerts(Page page) {
    return List.copyOf((List<?>) page.evaluate("[...alerts]"));
  }

  private QuorateClient byPassword(DevCluster cluster) {
    QuorateClient client = open(QuorateClient.builder(cluster.url()));
    var _ = client.auth().login("default", "admin", cluster.password());
    return client;
  }

  private QuorateClient byApiKey(DevCluster cluster, String name) {
    QuorateClient client = byPassword(cluster);
    String key = client.identities().createApiKey(name, "admin", List.of(), "1d").apiKey();
    var _ = client.auth().loginWithApiKey(key);
    return client;
  }

  private QuorateClient open(QuorateClient.Builder builder) {
    QuorateClient client = builder.build();
    clients.add(client);
    return client;
  }
}
