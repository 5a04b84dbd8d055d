package io.quorate.system.acceptance.resend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.acceptance.resend.LossyRelay.Reply;
import io.quorate.system.acceptance.resend.LossyRelay.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Loses the response to one change, lets the rival write, and judges what the client does then. */
final class Loss implements LossyRelay.Policy {
  /** A check of an update carries this tag, which never matches. */
  private static final String CHECK = "\"retry\"";

  private static final String READS =
      "GET .*|.*dry_run=true.*|POST /v1/auth/(login|token).*|.*:(preview|plan-restore|read)";

  /** The changes that may be resent without deduplication, since they undo nothing. */
  private static final String HARMLESS =
      "PUT /v1/leases/.*|POST /v1/(locks|elections)/.*|POST /v1/auth/logout"
          + "|PUT /admin/v1/backup-uploads/.*";

  private final Rival rival;
  private final String route;
  private final List<Request> resent = new ArrayList<>();
  private Request lost;
  private String section;
  private boolean isWithheld;
  private List<String> written;
  private Throwable failure;

  /** Prepares to lose the first change whose method and path start with that pattern. */
  Loss(Rival rival, String route) {
    this.rival = rival;
    this.route = route + ".*";
  }

  @Override
  public Optional<Reply> serve(Request request, Callable<Reply> forward) throws Exception {
    if (!request.line().matches(READS)) {
      return passes(request, forward) ? Optional.of(forward.call()) : Optional.empty();
    }
    Reply reply = forward.call();
    return rival
        .standIn(request.line())
        .filter(_ -> reply.status() / 100 == 4)
        .map(json -> new Reply(200, Map.of(), json.getBytes(UTF_8)))
        .or(() -> Optional.of(reply));
  }

  private synchronized boolean passes(Request request, Callable<Reply> forward) {
    if (lost == null && request.route().matches(route)) {
      lost = request;
      try {
        lose(forward);
      } catch (Exception | AssertionError e) {
        failure = e;
      }
      return false;
    } else if (lost != null && request.route().equals(lost.route())) {
      resent.add(request);
      return !isWithheld || request.route().matches(HARMLESS);
    }
    return true;
  }

  private void lose(Callable<Reply> forward) throws Exception {
    section = rival.sectionOf(lost.route());
    isWithheld = section.equals(Rival.WITHHELD);
    if (isWithheld) {
      section = Rival.KEYS;
    } else {
      Reply response = forward.call();
      assertThat(response.status()).as(new String(response.body(), UTF_8)).isLessThan(300);
    }
    rival.write(section);
    written = rival.read(section);
  }

  /**
   * Checks the rival's write, the resent requests, and the caller's result.
   *
   * @param outcome {@code ok}, or the error's code
   */
  synchronized void verify(String outcome) throws Exception {
    assertThat(lost).as("the change of a call that ended with: %s", outcome).isNotNull();
    if (failure != null) {
      throw new AssertionError("can't lose " + lost + ": " + failure.getMessage(), failure);
    }
    assertThat(rival.read(section)).as("the rival's write after %s", lost).isEqualTo(written);
    if (lost.route().matches(HARMLESS)) {
      assertThat(resent).isNotEmpty();
    } else if (lost.route().matches("\\w+ /v1/(?!auth/).*")) {
      assertThat(resent.getFirst().idempotencyKey()).isNotNull().isEqualTo(lost.idempotencyKey());
      assertThat(outcome).isEqualTo("ok");
    } else {
      assertThat(resent).allMatch(request -> CHECK.equals(request.ifMatch()));
      assertThat(outcome).isEqualTo("outcome_unknown");
    }
  }
}
