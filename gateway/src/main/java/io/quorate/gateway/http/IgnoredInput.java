package io.quorate.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks a query or a body that a route does not read, before the route changes something. It
 * rejects {@code dry_run} in any spelling and the {@link DeclaredNames}, because the caller expects
 * them to have an effect. Other names stay ignored, since released programs may send them. Pure.
 *
 * @param pathParameters a request may repeat these
 */
public record IgnoredInput(Map<String, String> pathParameters) {
  private static final Pattern DRY_RUN = Pattern.compile("(?i)-{0,2}dry[-_. +]?run");
  private static final Pattern ASCII_ESCAPE = Pattern.compile("%([0-7]\\p{XDigit})");
  private static final Set<String> OFF = Set.of("false", "0");

  /** Checks the query and the body of a route that reads neither. */
  public static void check(RoutingContext context) {
    IgnoredInput ignored = new IgnoredInput(context.pathParams());
    ignored.checkQuery(context.request());
    ignored.checkBody(context.request(), RequestReader.bytes(context));
  }

  /** Rejects only {@code dry_run}, because OAuth requires that unknown parameters are ignored. */
  public static void checkOauth(HttpServerRequest request, String form) {
    forEachParameter(Objects.requireNonNullElse(request.query(), ""), IgnoredInput::rejectDryRun);
    forEachParameter(form, IgnoredInput::rejectDryRun);
  }

  void checkQuery(HttpServerRequest request) {
    if (mayChange(request) && request.query() != null) {
      forEachParameter(request.query(), (name, value) -> checkName("query", name, value));
    }
  }

  /** Checks a body as JSON, or else as a form, which is what {@code curl -d} sends. */
  public void checkBody(HttpServerRequest request, byte[] body) {
    if (!mayChange(request) || body.length == 0) {
      return;
    }
    String text = new String(body, UTF_8).replace("\uFEFF", "").strip();
    if (!text.startsWith("{") && !text.startsWith("[")) {
      forEachParameter(
          text,
          (name, value) -> {
            checkName("body", name, value);
            if (!DRY_RUN.matcher(name).matches()) {
              // Such as "dry_run: true", or name="dry_run" in a multipart form.
              rejectMention(name.strip().equals("name") ? value : name);
            }
          });
      return;
    }
    try {
      JsonNode json = ApiJson.MAPPER.readTree(text);
      for (Map.Entry<String, JsonNode> member : json.properties()) {
        if (!member.getValue().isNull()) {
          checkName("body", member.getKey(), member.getValue().asText());
        }
      }
      rejectNestedDryRun(json);
    } catch (JsonProcessingException e) {
      // A shell can remove the quotes, as in {dry_run:true}.
      rejectMention(text);
    }
  }

  /** The parser limits the depth. */
  private static void rejectNestedDryRun(JsonNode json) {
    for (Map.Entry<String, JsonNode> member : json.properties()) {
      if (!member.getValue().isNull()) {
        rejectDryRun(member.getKey(), member.getValue().asText());
      }
    }
    json.forEach(IgnoredInput::rejectNestedDryRun);
  }

  private static void rejectMention(String text) {
    if (DRY_RUN.matcher(text).find()) {
      throw dryRunRejection();
    }
  }

  private static boolean mayChange(HttpServerRequest request) {
    return !request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD);
  }

  private void checkName(String place, String name, String value) {
    rejectDryRun(name, value);
    if (DeclaredNames.ALL.contains(name)
        && !DRY_RUN.matcher(name).matches()
        && !value.equals(pathParameters.get(name))) {
      throw QuorateException.invalidField(
          name, "has no effect in the " + place + " of this route; nothing was changed");
    }
  }

  /** Every route can honour {@code dry_run=false}. */
  private static void rejectDryRun(String name, String value) {
    if (DRY_RUN.matcher(name).matches() && !OFF.contains(value.toLowerCase(Locale.ROOT))) {
      throw dryRunRejection();
    }
  }

  private static QuorateException dryRunRejection() {
    return QuorateException.invalidField(
        "dry_run",
        "is not supported here, and nothing was changed; a route that declares it in /openapi.json takes it only in the query, as ?dry_run=true");
  }

  /** Unlike {@link RawQuery}, this accepts any text. Names and path parameters are ASCII. */
  private static void forEachParameter(String form, BiConsumer<String, String> check) {
    for (String parameter : form.strip().split("[&;]", -1)) {
      String[] parts = parameter.split("=", 2);
      check.accept(decoded(parts[0]), parts.length == 2 ? decoded(parts[1]) : "");
    }
  }

  private static String decoded(String text) {
    return ASCII_ESCAPE
        .matcher(text)
        .replaceAll(escape ->
            Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))));
  }
}
