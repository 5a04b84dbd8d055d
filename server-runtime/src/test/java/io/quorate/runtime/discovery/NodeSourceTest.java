package io.quorate.runtime.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.settings.Setting;
import io.quorate.runtime.settings.Settings;
import io.quorate.testreport.TestDnsServer;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sources from a configuration file, against a DNS server and a fake of Consul on loopback. */
final class NodeSourceTest {
  private static final String SERVICE = "_quorate._tcp.example.test";
  private static final String ONE_INSTANCE = "[{\"Address\": \"127.0.0.2\", \"ServicePort\": 1}]";

  @TempDir Path directory;
  private final Vertx vertx = DiscoveryReport.newVertx();
  private final TestDnsServer dns = new TestDnsServer();
  private String key = "nodes";
  private volatile int status = 200;
  private volatile String body = "[]";
  private volatile String request = "";
  private volatile boolean hasLeader = true;
  private volatile boolean isFiltered;

  NodeSourceTest() throws IOException {}

  @AfterEach
  void stop() {
    dns.close();
    vertx.close().await();
  }

  @Test
  void addressRecordsOfBothFamiliesAreSeenWhenTheyAppear() throws IOException {
    NodeSource source = fromDns("dns+nodes.test:7101");
    assertThat(lookUp(source).problem()).isPresent();
    dns.addAddress("nodes.test", "127.0.0.2");
    assertThat(lookUp(source).addresses()).hasToString("[127.0.0.2:7101]");

    dns.addAddress("nodes.test", "::1");

    assertThat(lookUp(source).addresses()).hasToString("[127.0.0.2:7101, [0:0:0:0:0:0:0:1]:7101]");
  }

  @Test
  void srvTargetsAreResolvedByTheConfiguredServer() throws IOException {
    dns.addService(SERVICE, "n1.test", 7101);
    dns.addService(SERVICE, "localhost", 7102);
    dns.addService(SERVICE, "unavailable.test", 0);
    dns.addService(SERVICE, ".", 7103);
    dns.addAddress("n1.test", "127.0.0.2");

    assertThat(lookUp(fromDns(SERVICE)).addresses())
        .hasToString("[127.0.0.2:7101, localhost:7102]");
  }

  @ParameterizedTest
  @CsvSource({SERVICE, "dns+nodes.test:7101"})
  void anAnswerThatIsCutWithoutAMarkIsCompletedOverTcp(String source) throws IOException {
    dns.cutUdpAnswers(3);
    for (int n = 1; n <= 5; n++) {
      dns.addService(SERVICE, "n" + n + ".test", 7101);
      dns.addAddress("n" + n + ".test", "127.0.0." + n);
      dns.addAddress("nodes.test", "127.0.0." + n);
    }

    assertThat(lookUp(fromDns(source)).addresses())
        .hasSize(5)
        .contains(new HostPort("127.0.0.5", 7101));
  }

  @Test
  void aFilteredAnswerIsUsedButIsAProblem() throws IOException {
    body = ONE_INSTANCE;
    isFiltered = true;

    SourceAnswer answer = lookUp(fromConsul(""));

    assertThat(answer.addresses()).hasToString("[127.0.0.2:1]");
    assertThat(answer.problem().orElseThrow()).contains("ACL token");
  }

  @ParameterizedTest
  @CsvSource({"nodes,'',false", "nodes,tag: a,false", "founders.addresses,'',true"})
  void aStaleAnswerIsAProblemOnlyForFounders(String list, String more, boolean isProblem)
      throws IOException {
    key = list;
    body = ONE_INSTANCE;
    hasLeader = false;

    SourceAnswer answer = lookUp(fromConsul(more));

    assertThat(answer.addresses()).hasToString("[127.0.0.2:1]");
    assertThat(answer.problem().isPresent()).isEqualTo(isProblem);
  }

  @Test
  void anEmptyStaleAnswerDoesNotHideTheFailure() throws IOException {
    hasLeader = false;

    assertThat(lookUp(fromConsul("")).problem().orElseThrow()).contains("No cluster leader");
  }

  @Test
  void theNextServerIsQueriedIfOneHasNoRecords() throws IOException {
    dns.addAddress("nodes.test", "127.0.0.2");
    try (TestDnsServer first = new TestDnsServer()) {
      NodeSource source =
          parse("dns+nodes.test:1", "dns_servers: '" + first.address() + "," + dns.address() + "'");

      assertThat(lookUp(source).addresses()).hasSize(1);
    }
  }

  @Test
  void consulGetsTheTagAndTheCurrentToken() throws IOException {
    NodeSource source = fromConsul("tag: a&b, token_file: token");
    assertThat(lookUp(source).problem().orElseThrow()).contains("token can't be read");
    Files.writeString(directory.resolve("token"), "s3cret\nmore");
    assertThat(lookUp(source).problem().orElseThrow()).doesNotContain("s3cret");
    Files.writeString(directory.resolve("token"), "s3cret\n");
    body =
        """
        [{"Address": "127.0.0.2", "ServiceAddress": "", "ServicePort": 1},
         {"Address": "127.0.0.2", "ServiceAddress": "127.0.0.3", "ServicePort": 2}]
        """;

    assertThat(lookUp(source).addresses()).hasToString("[127.0.0.2:1, 127.0.0.3:2]");
    assertThat(request).isEqualTo("/v1/catalog/service/kv?tag=a%26b s3cret");
  }

  @ParameterizedTest
  @CsvSource({
    "403, ACL not found, 1, 403: ACL not found",
    "200, <html>, 1, no list of services",
    "200, [1], 1, no list of services",
    "200, x, 5000000, has more than"
  })
  void aFailureKeepsTheLastAddresses(int code, String text, int times, String reason)
      throws IOException {
    SourceAnswer last =
        new SourceAnswer(fromConsul(""), List.of(new HostPort("127.0.0.2", 1)), Optional.empty());
    status = code;
    body = text.repeat(times);

    SourceAnswer answer = next(last);

    assertThat(answer.addresses()).isEqualTo(last.addresses());
    assertThat(answer.problem().orElseThrow()).contains(reason);
  }

  @Test
  void aListIsKnownBeforeAnyLookupHasEnded() throws IOException {
    Discovery discovery =
        new Discovery(
            vertx.getOrCreateContext(), List.of(fromDns(SERVICE), fromDns("127.0.0.1:1")));

    assertThat(discovery.addresses()).hasToString("[127.0.0.1:1]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "dns+nodes.test|''|is not host:port",
        "consul+a/b|''|must be `host:port`",
        "etcd+a:1|''|must be `host:port`",
        "dns+a:1|dns_servers: [ns.test]|no IP address",
        "consul+a|consul: {url: localhost}|must be like",
        "consul+a|consul: {url: 'http://consul.test'}|requires TLS",
        "consul+a|consul: {ca: ca.pem}|must begin with https"
      })
  void invalidSettingsAreRejected(String source, String section, String reason) {
    assertThatThrownBy(() -> parse(source, section))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason);
  }

  private NodeSource fromDns(String text) throws IOException {
    return parse(text, "dns_servers: ['" + dns.address() + "']");
  }

  private NodeSource fromConsul(String more) throws IOException {
    int port =
        vertx
            .createHttpServer()
            .requestHandler(call -> {
              request = call.uri() + " " + call.getHeader("X-Consul-Token");
              if (isFiltered) {
                call.response().putHeader("X-Consul-Results-Filtered-By-ACLs", "true");
              }
              if (hasLeader || call.params().contains("stale")) {
                call.response().setStatusCode(status).end(body);
              } else {
                call.response().setStatusCode(500).end("No cluster leader");
              }
            })
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
    return parse("consul+kv", "consul: {url: 'http://127.0.0.1:%s/', %s}".formatted(port, more));
  }

  private NodeSource parse(String source, String section) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("config.yaml"),
            "{nodes: ['%1$s'], founders: {addresses: ['%1$s']}, discovery: {%2$s}}"
                .formatted(source, section));
    return Settings.read(
        file,
        Map.of(),
        List.of(Setting.text("nodes[]", ""), Setting.text("founders.addresses[]", "")),
        settings -> DiscoverySettings.sources(settings, key).get(0));
  }

  private SourceAnswer lookUp(NodeSource source) {
    return next(SourceAnswer.initial(source));
  }

  private SourceAnswer next(SourceAnswer last) {
    Promise<SourceAnswer> answer = Promise.promise();
    vertx.runOnContext(_ -> last.next(vertx).onComplete(answer));
    return answer.future().await();
  }
}
