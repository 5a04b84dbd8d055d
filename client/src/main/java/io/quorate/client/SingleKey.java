package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Collectors;

/** HTTP encoding of single-key requests: paths, conditional headers and response headers. */
final class SingleKey {
  static final String ROOT = "/v1/kv";

  /** How much of an invalid response, such as a proxy's page, an error message quotes. */
  private static final int SHOWN_CHARACTERS = 40;

  private SingleKey() {}

  /** Adds the condition to the call as headers. */
  static HttpCall conditional(HttpCall call, Condition condition) {
    if (condition instanceof Condition.Absent) {
      return call.with("If-None-Match", "*");
    }
    if (condition instanceof Condition.Exists) {
      return call.with("If-Match", "*");
    }
    if (condition instanceof Condition.Revisions wanted) {
      String list =
          Arrays.stream(wanted.revisions())
              .mapToObj(revision -> "\"" + revision + "\"")
              .collect(Collectors.joining(", "));
      return call.with("If-Match", list);
    }
    return call;
  }

  /** Adds the condition to a call that supports at most one revision. */
  static HttpCall ofOneRevision(HttpCall call, Condition condition) {
    if (!OperationMessages.isSupported(condition)) {
      throw new IllegalArgumentException(
          "the condition of an increment, append, expire or persist can have only one revision");
    }
    return conditional(call, condition);
  }

  /** Decodes a key's revisions and version from the response headers. */
  static WriteResult written(HttpResponse<byte[]> response) {
    HttpHeaders headers = response.headers();
    String etag = headers.firstValue("ETag").orElse("0");
    return new WriteResult(
        response.statusCode() == 201,
        number(etag.replace("\"", "")),
        number(headers.firstValue("Quorate-Create-Revision").orElse("0")),
        number(headers.firstValue("Quorate-Version").orElse("0")));
  }

  /** Decodes the response to a get. */
  static KeyValue found(byte[] key, HttpResponse<byte[]> response) {
    WriteResult record = written(response);
    return new KeyValue(
        key,
        response.body(),
        record.modRevision(),
        record.createRevision(),
        record.version(),
        end(response),
        Modifications.of(response.headers()));
  }

  /** Decodes the response to an increment. */
  static Counted counted(HttpResponse<byte[]> response) {
    long count = number(new String(response.body(), StandardCharsets.UTF_8));
    return new Counted(count, written(response));
  }

  /** Decodes a key's remaining TTL and lease from the response headers. */
  static Entry.End end(HttpResponse<byte[]> response) {
    // Gateways up to 0.6.0 send only the seconds.
    String seconds = response.headers().firstValue("Quorate-Expires-In").orElse("");
    return new Entry.End(
        response
            .headers()
            .firstValue("Quorate-Expires-In-Ms")
            .map(SingleKey::number)
            .orElseGet(() -> seconds.isEmpty() ? -1 : 1_000 * number(seconds)),
        number(response.headers().firstValue("Quorate-Lease").orElse("0")));
  }

  /** Parses a number that a response carries as text. */
  static long number(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      String shown =
          text.length() <= SHOWN_CHARACTERS ? text : text.substring(0, SHOWN_CHARACTERS) + "…";
      throw ErrorCode.INTERNAL.error("the server sent \"" + shown + "\" instead of a number", e);
    }
  }

  /** The URL path of a key. */
  static String path(byte[] key) {
    if (key.length == 0) {
      throw QuorateException.invalid("the key is empty").thrownHere();
    }
    return ROOT + "/" + PercentEncoding.path(key);
  }
}
