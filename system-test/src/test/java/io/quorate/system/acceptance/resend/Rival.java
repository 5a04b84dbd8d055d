package io.quorate.system.acceptance.resend;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Session;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The other client, which writes as {@code rival.txt} says. It does not use the libraries. */
final class Rival implements AutoCloseable {
  static final String KEYS = "keys";
  static final String WITHHELD = "withheld";

  private final Table table = Table.read("rival.txt");
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final URI gateway;
  private final Session staff;
  private final Session owner;
  private final UnaryOperator<String> placeholders;
  private int writes;

  Rival(DevCluster cluster, UnaryOperator<String> placeholders) throws IOException {
    this.gateway = cluster.url();
    this.staff = cluster.signIn("system");
    this.owner = cluster.session();
    this.placeholders = placeholders;
  }

  /** Creates the state that every call starts from. */
  void prepare() throws IOException, InterruptedException {
    for (String section : table.sections().keySet()) {
      write(section);
    }
  }

  /** The first section that has the route. */
  String sectionOf(String route) {
    return table.sections().keySet().stream()
        .filter(section -> lines(section, "after ").anyMatch(route::matches))
        .findFirst()
        .orElseThrow(() -> new AssertionError("rival.txt lacks " + route));
  }

  Optional<String> standIn(String request) {
    return table.lines("stand-ins").stream()
        .map(line -> line.split(" => "))
        .filter(parts -> request.matches(parts[0]))
        .map(parts -> parts[1])
        .findFirst();
  }

  void write(String section) throws IOException, InterruptedException {
    for (String request : lines(section, "write ").toList()) {
      boolean isOptional = request.startsWith("?");
      HttpResponse<String> response =
          send(request.substring(isOptional ? 1 : 0).replace("$COUNT", Integer.toString(++writes)));
      if (!isOptional || !List.of(404, 409).contains(response.statusCode())) {
        assertThat(response.statusCode()).as("%s: %s", request, response.body()).isLessThan(300);
      }
    }
  }

  List<String> read(String section) throws IOException, InterruptedException {
    List<String> state = new ArrayList<>();
    for (String target : lines(section, "read ").toList()) {
      HttpResponse<String> response = send("GET " + target);
      assertThat(response.statusCode()).as("%s: %s", target, response.body()).isEqualTo(200);
      state.add(response.body().replaceAll(String.join("|", table.lines("volatile")), ""));
    }
    return state;
  }

  private Stream<String> lines(String section, String kind) {
    return table.lines(section).stream()
        .filter(line -> line.startsWith(kind))
        .map(line -> line.substring(kind.length()));
  }

  private HttpResponse<String> send(String request) throws IOException, InterruptedException {
    String[] parts = (placeholders.apply(request) + " ").split(" ", 3);
    return http.send(
        HttpRequest.newBuilder(gateway.resolve(parts[1]))
            .method(parts[0], BodyPublishers.ofString(parts[2].strip()))
            .header("Content-Type", "application/json")
            .header("Authorization", (parts[1].startsWith("/v1") ? owner : staff).authorization())
            .build(),
        BodyHandlers.ofString());
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
