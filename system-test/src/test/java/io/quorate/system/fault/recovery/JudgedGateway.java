package io.quorate.system.fault.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A gateway's HTTP routes. Each error response goes to the judge. Thread-safe. */
final class JudgedGateway {
  /** Far more than any step takes on a busy machine. */
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final int TIMEOUT_MS = 60_000;
  private static final long POLL_MS = 100;

  final URI url;
  final Session user;
  private final Session staff;
  private final RecoveryJudge judge;

  JudgedGateway(URI url, String password, RecoveryJudge judge) {
    this.url = url;
    this.user = new Session(url, "default", "admin", password);
    this.staff = new Session(url, "system", "admin", password);
    this.judge = judge;
  }

  /** Sends a request; waits while the gateway restarts or nobody can sign in. */
  Response send(Session session, String method, String target, String body, String... headers)
      throws InterruptedException {
    return Await.value(
        method + " " + target + " gets a response",
        PATIENCE,
        () -> {
          String authorization = session.authorization();
          Response response = send(authorization, method, target, body, headers);
          if (response.status() == 401) {
            session.refused(authorization);
            throw new IOException(response.toString());
          }
          return response;
        });
  }

  Response send(String authorization, String method, String target, String body, String... headers)
      throws IOException {
    List<String> all = new ArrayList<>(List.of(headers));
    all.addAll(List.of("Authorization", authorization, "Content-Type", "application/json"));
    try (HttpConnection connection = new HttpConnection(url, TIMEOUT_MS)) {
      Response response =
          connection.send(method, target, body.getBytes(UTF_8), all.toArray(String[]::new));
      if (response.status() >= 300) {
        String text = response.text();
        String code = text.startsWith("{") ? Json.parse(text).path("code").asText() : "";
        judge.rejected(method + " " + target, code, text);
      }
      return response;
    }
  }

  /** The body of a success; an error is printed. */
  static Optional<JsonNode> body(String what, Response response) {
    if (response.status() >= 300) {
      RecoverySequence.say(
          what + " is rejected: " + response.text().replaceFirst(".*\"detail\":", ""));
      return Optional.empty();
    }
    return Optional.of(response.json());
  }

  /** Calls a route below {@code /admin/v1/} as staff. */
  Optional<JsonNode> admin(String method, String path, String body) throws InterruptedException {
    return body(method + " " + path, send(staff, method, "/admin/v1/" + path, body));
  }

  /** The same for a call that must succeed sooner or later. */
  JsonNode insist(String method, String path, String body) throws InterruptedException {
    return insist(staff, method, "/admin/v1/" + path, body);
  }

  JsonNode insist(Session session, String method, String target, String body)
      throws InterruptedException {
    return Await.value(
        method + " " + target + " succeeds",
        PATIENCE,
        () -> {
          Response response = send(session, method, target, body);
          if (response.status() >= 300) {
            Thread.sleep(POLL_MS);
            throw new IOException(response.text());
          }
          return response.json();
        });
  }

  JsonNode job(JsonNode started) throws InterruptedException {
    return insist("GET", "jobs/" + started.required("job_id").asText(), "");
  }

  /** Waits for the end of a job, and returns it if it is {@code ok}. */
  Optional<JsonNode> awaitOk(JsonNode started) throws InterruptedException {
    JsonNode job =
        Await.value(
            "the job ends",
            PATIENCE,
            () -> {
              JsonNode now = job(started);
              if (!now.hasNonNull("ended_at")) {
                Thread.sleep(POLL_MS);
                throw new IOException(now.toString());
              }
              return now;
            });
    if (job.required("state").asText().equals("ok")) {
      return Optional.of(job);
    }
    String what = job.required("kind").asText() + " of " + job.required("target").asText();
    RecoverySequence.say(what + " has failed: " + job.path("error").asText(""));
    judge.jobFailed(what, job.path("error").asText(""));
    return Optional.empty();
  }
}
