package io.quorate.system.harness.http;

import io.quorate.gateway.openapi.Call;
import io.quorate.gateway.openapi.Contract;
import io.vertx.core.MultiMap;

/**
 * Checks a request and its response against the OpenAPI document. It is separate from the
 * connection, because benchmarks run without the validator's libraries.
 */
final class DocumentedCall {
  private DocumentedCall() {}

  /**
   * Fails the test whose call is not described.
   *
   * @throws AssertionError that says what is wrong
   */
  static void verify(String method, String target, byte[] body, String[] headers, Response answer) {
    MultiMap sent = MultiMap.caseInsensitiveMultiMap();
    for (int i = 0; i < headers.length; i += 2) {
      sent.add(headers[i], headers[i + 1]);
    }
    MultiMap got = MultiMap.caseInsensitiveMultiMap();
    answer.headers().forEach(got::add);
    Contract.documented()
        .verify(new Call(method, target, sent, body, answer.status(), got, answer.body(), false));
  }
}
