package io.quorate.system.workload.transaction;

import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.NotSentException;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import io.quorate.system.workload.transaction.Transaction.Completion;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A request that was sent once, and what its client knows about the outcome.
 *
 * @param response null unless the request has committed
 */
record Sent(Completion fate, @Nullable Response response, long calledNanos) {

  static Sent once(
      Session session,
      HttpConnection connection,
      String method,
      String target,
      byte[] body,
      String... headers) {
    long called = System.nanoTime();
    try {
      Response response = session.send(connection, method, target, body, headers);
      if (response.status() == 404 && method.equals("GET")) {
        return new Sent(Completion.COMMITTED, response, called);
      }
      return switch (response.status()) {
        case 200, 201 -> new Sent(Completion.COMMITTED, response, called);
        case 401, 429, 503 -> new Sent(Completion.ABORTED, null, called);
        case 500, 504 -> new Sent(Completion.UNKNOWN, null, called);
        default -> throw new IllegalStateException(target + " answered " + response);
      };
    } catch (NotSentException e) {
      return new Sent(Completion.ABORTED, null, called);
    } catch (IOException e) {
      return new Sent(Completion.UNKNOWN, null, called);
    }
  }
}
