package io.quorate.cli.context;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.cli.Cli;
import io.quorate.cli.ExitCode;
import io.quorate.client.QuorateClient;
import io.quorate.client.SignOn;
import io.quorate.client.TokenStore;
import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code login --sso} against a fake gateway, for a member of the tenants acme and shop. */
final class SignOnLoginTest {
  @TempDir Path home;
  private HttpServer gateway;

  /** The path, bearer token and body of each request. */
  private final List<String> requests = new CopyOnWriteArrayList<>();

  private final AtomicInteger pendingPolls = new AtomicInteger();
  private final AtomicInteger failingPolls = new AtomicInteger();
  private volatile boolean isEarlierVersion;

  @BeforeEach
  void start() throws IOException {
    gateway = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    gateway.createContext("/v1/auth/", this::handle);
    gateway.start();
  }

  @AfterEach
  void stop() {
    gateway.stop(0);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath().substring("/v1/auth/".length());
      String token = exchange.getRequestHeaders().getOrDefault("Authorization", List.of("")).get(0);
      String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      requests.add(path + " " + token + " " + body);
      if (path.equals("sso/device/finish") && failingPolls.getAndDecrement() > 0) {
        exchange.sendResponseHeaders(502, -1);
        return;
      }
      String json = response(path, token.replace("Bearer ", ""), body);
      int status = json.contains("'detail'") ? 400 : json.contains("pending") ? 202 : 200;
      byte[] bytes = json.replace('\'', '"').replace('`', '\'').getBytes(UTF_8);
      exchange.sendResponseHeaders(status, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  private String response(String path, String tenant, String body) {
    return switch (path) {
      case "sso" -> "{'issuers':['corp']}";
      case "sso/start" -> "{'url':'https://idp.invalid/auth','state':'s','code_verifier':'v'}";
      case "sso/device/start" ->
          "{'device_code':'d','code_verifier':'v','user_code':'WDJB-MJHT','interval':1,"
              + "'verification_uri':'https://idp.invalid/device','expires_in':60}";
      case "sso/finish", "sso/device/finish", "switch" -> finish(body);
      case "whoami" ->
          "{'subject':'corp:ada','tenant':'"
              + tenant
              + "','roles':['writer'],'tenants':['acme','shop']}";
      default -> "{}";
    };
  }

  private String finish(String body) {
    String problem = "{'code':'invalid_argument','detail':'%s'}";
    String tokens = "{'access_token':'%s','refresh_token':'r','expires_in':900%s}";
    if (isEarlierVersion) {
      return body.contains("any_tenant")
          ? problem.formatted("the body has an unknown member; known are issuer")
          : tokens.formatted("acme", "");
    } else if (pendingPolls.getAndDecrement() > 0) {
      return "{'status':'authorization_pending'}";
    } else if (!body.contains("tenant")) {
      return problem.formatted("`tenant` must be one of acme, shop");
    }
    return tokens.formatted(body.contains("shop") ? "shop" : "acme", ",'tenants':['acme','shop']");
  }

  private String url() {
    return "http://127.0.0.1:" + gateway.getAddress().getPort();
  }

  private Cli.Result login(String terminals, String typed, String... options) {
    List<String> line = new ArrayList<>(List.of("login", url(), "--sso"));
    line.addAll(List.of(options));
    return new Cli(home)
        .terminals(terminals)
        .runWith(typed.getBytes(UTF_8), line.toArray(String[]::new));
  }

  private List<String> requestsTo(String path) {
    return requests.stream().filter(request -> request.startsWith(path + " ")).toList();
  }

  @Test
  void theDeviceFlowShowsTheCodeAndPollsUntilItIsApproved() {
    pendingPolls.set(1);
    Cli.Result login = login("", "", "--device", "--tenant", "shop");
    assertThat(login.code()).as(login.err()).isZero();
    assertThat(login.err()).contains("https://idp.invalid/device", "WDJB-MJHT", "of tenant shop");
    assertThat(requestsTo("sso/device/finish")).hasSize(2);
  }

  @Test
  void theDeviceFlowOutlastsARestartBehindAProxy() {
    failingPolls.set(1);
    Cli.Result login = login("", "", "--device", "--tenant", "shop");
    assertThat(login.code()).as(login.err()).isZero();
    assertThat(requestsTo("sso/device/finish")).hasSize(2);
  }

  @Test
  void choosingAnotherTenantSwitchesAndEndsTheFirstSession() {
    Cli.Result login = login("012", "typo\nshop\n", "--device");
    assertThat(login.err()).contains("Your tenants: acme, shop", "of tenant shop");
    assertThat(requestsTo("switch"))
        .singleElement()
        .asString()
        .contains("Bearer acme", "\"tenant\":\"shop\"", "\"refresh_token\":\"r\"");
    assertThat(requestsTo("logout")).containsExactly("logout Bearer acme ");
    requests.clear();
    assertThat(new Cli(home).run("whoami").out()).contains("of tenant shop", "tenants: acme, shop");
    assertThat(requests).hasSize(1);
  }

  @Test
  void choosingTheFirstTenantKeepsItsSession() {
    assertThat(login("012", "acme\n", "--device").err()).contains("of tenant acme");
    assertThat(requestsTo("switch")).isEmpty();
    assertThat(requestsTo("logout")).isEmpty();
  }

  @Test
  void choosingNoTenantEndsTheSession() {
    assertThat(login("012", "", "--device").code()).isEqualTo(ExitCode.USAGE);
    assertThat(requestsTo("logout")).containsExactly("logout Bearer acme ");
  }

  @Test
  void withoutATerminalTheTenantMustBeNamed() {
    Cli.Result login = login("", "shop\n", "--device");
    assertThat(login.code()).isNotZero();
    assertThat(login.err()).contains("one of acme, shop; run the command again with --tenant");
  }

  @Test
  void anEarlierGatewayGetsTheCodeAgainWithoutAnyTenant() {
    isEarlierVersion = true;
    try (QuorateClient client =
        ConnectionOptions.build(url(), null, TokenStore.inMemory(), Duration.ofSeconds(15))) {
      SignOn.Result result =
          client
              .auth()
              .signOn("corp")
              .anyTenant()
              .withBrowser(URI.create(url()), (url, state) -> Map.of("code", "c", "state", state));
      assertThat(result.tokens().accessToken()).isEqualTo("acme");
    }
  }

  @Test
  void theRedirectCanUseLocalhost() throws Exception {
    assertThat(loginAtLocalhost()).contains("again with --device", "of tenant shop");
  }

  @Test
  void onlyTheLoginAfterALogoutShowsTheLoginPage() throws Exception {
    assertThat(loginAtLocalhost()).doesNotContain("prompt=login");
    assertThat(new Cli(home).run("logout").code()).isZero();
    assertThat(loginAtLocalhost()).contains("&prompt=login");
    assertThat(loginAtLocalhost()).doesNotContain("prompt=login");
  }

  /** Returns the command's messages. */
  private String loginAtLocalhost() throws Exception {
    requests.clear();
    String port = Integer.toString(ReservedPort.next());
    CompletableFuture<Cli.Result> login =
        CompletableFuture.supplyAsync(
            () -> login("", "", "--tenant", "shop", "--sso-host", "localhost", "--sso-port", port),
            Thread.ofPlatform().daemon()::start);
    String redirect = "http://localhost:" + port + "/callback";
    while (!login.isDone() && !opens(URI.create(redirect + "?code=c&state=s"))) {
      TimeUnit.MILLISECONDS.sleep(20);
    }

    assertThat(requestsTo("sso/start")).singleElement().asString().contains(redirect);
    return login.get().err();
  }

  private static boolean opens(URI url) throws IOException {
    try {
      url.toURL().openStream().close();
      return true;
    } catch (ConnectException notListeningYet) {
      return false;
    }
  }
}
