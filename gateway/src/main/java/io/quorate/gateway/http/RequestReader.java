package io.quorate.gateway.http;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.proto.error.QuorateException.invalidField;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.quorate.client.admin.Schema;
import io.quorate.proto.admin.AdminAction;
import io.quorate.proto.admin.AdminAction.Location;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.admin.Member;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads a request's path, query and body into a record, validated against its {@link Schema}.
 * Unknown members are rejected, since a caller would wrongly rely on an ignored one. Pure.
 */
public final class RequestReader {
  /** The key under which a routing context has a body that its route has read itself. */
  public static final String BYTES = "quorate.bytes";

  private RequestReader() {}

  /**
   * Reads and validates an admin request.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  public static <Q> Q read(Class<Q> type, AdminAction<?> action, RoutingContext context) {
    ObjectNode request =
        action.takesBytes()
            ? ApiJson.MAPPER.createObjectNode().put(AdminAction.CONTENT, context.<byte[]>get(BYTES))
            : body(action.membersIn(Location.BODY), context.get(BYTES, bytes(context)));
    request.setAll(query(action.membersIn(Location.QUERY), context));
    for (Member member : action.membersIn(Location.HEADER)) {
      List<String> values = context.request().headers().getAll(AdminAction.nameOf(member));
      if (!values.isEmpty()) {
        request.put(member.name(), String.join(",", values));
        check(member, request.get(member.name()));
      }
    }
    for (Member member : action.membersIn(Location.PATH)) {
      request.put(member.name(), context.pathParam(member.name()));
    }
    return record(type, request);
  }

  /**
   * Reads and validates a request that consists only of a body.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  public static <Q> Q read(Class<Q> type, RoutingContext context) {
    var _ = query(List.of(), context);
    return read(type, bytes(context));
  }

  public static <Q> Q read(Class<Q> type, byte[] body) {
    return record(type, body(Member.of(type), body));
  }

  /** Rejects a query or a body, for a route that takes neither. */
  public static void requireNoInput(RoutingContext context) {
    var _ = query(List.of(), context);
    requireNoBody(bytes(context));
  }

  /** Rejects any body but an empty object, which some clients send in place of none. */
  public static void requireNoBody(byte[] body) {
    var _ = body(List.of(), body);
  }

  private static byte[] bytes(RoutingContext context) {
    return context.body().isEmpty() ? new byte[0] : context.body().buffer().getBytes();
  }

  private static ObjectNode body(List<Member> members, byte[] bytes) {
    ObjectNode body = ApiJson.MAPPER.createObjectNode();
    if (bytes.length > 0) {
      body = object("the body", parse(bytes));
    }
    checkMembers("the body", members, body);
    return body;
  }

  private static <Q> Q record(Class<Q> type, ObjectNode request) {
    try {
      return ApiJson.MAPPER.treeToValue(request, type);
    } catch (JsonProcessingException e) {
      if (e.getCause() instanceof QuorateException invalid) {
        throw invalid; // thrown by the record's constructor
      }
      throw new IllegalStateException("a valid request can't be read: " + type, e);
    }
  }

  private static JsonNode parse(byte[] body) {
    try {
      return ApiJson.MAPPER.readTree(body);
    } catch (IOException e) {
      throw ErrorCode.INVALID_ARGUMENT.error("invalid body: it is not valid JSON", e);
    }
  }

  private static ObjectNode query(List<Member> members, RoutingContext context) {
    ObjectNode values = ApiJson.MAPPER.createObjectNode();
    RawQuery query =
        RawQuery.parse(
            context.request().uri(),
            members.stream().map(Member::name).collect(Collectors.toSet()));
    for (Member member : members) {
      String name = member.name();
      String text = query.text(name);
      if (text != null && member.isInteger()) {
        long value = query.number(name, member.schema().minimum(), member.maximum(), 0);
        values.put(name, value);
      } else if (member.isBoolean() && text != null) {
        values.put(name, query.flag(name));
      } else if (text != null && member.rawType() == byte[].class) {
        values.set(name, ApiJson.MAPPER.valueToTree(query.bytes(name)));
      } else if (text != null) {
        values.put(name, text);
      }
    }
    checkMembers("the query", members, values);
    return values;
  }

  private static void checkMembers(String what, List<Member> members, ObjectNode json) {
    List<String> known = members.stream().map(Member::name).toList();
    if (!json.properties().stream().allMatch(given -> known.contains(given.getKey()))) {
      throw invalid(
          "%s has an unknown member; %s"
              .formatted(
                  what,
                  known.isEmpty()
                      ? "this route takes none"
                      : "known are " + String.join(", ", known)));
    }
    for (Member member : members) {
      JsonNode value = json.path(member.name());
      if (value.isNull() && member.schema().clearable()) {
        json.set(member.name(), cleared(member));
      } else if (!value.isMissingNode() && !value.isNull()) {
        check(member, value);
      } else if (!member.isOptional()) {
        throw invalidField(member.name(), "is missing");
      }
    }
  }

  private static JsonNode cleared(Member member) {
    if (member.isInteger()) {
      return IntNode.valueOf(0);
    } else if (member.rawType() == String.class) {
      return TextNode.valueOf("");
    }
    ObjectNode object = ApiJson.MAPPER.createObjectNode();
    for (Member setting : Member.of(member.rawType())) {
      if (setting.schema().clearable()) {
        object.set(setting.name(), cleared(setting));
      }
    }
    return object;
  }

  private static void check(Member member, JsonNode value) {
    Optional<String> expected = member.violation(value);
    if (expected.isPresent()) {
      throw rejection(member, expected.get());
    }
    if (member.rawType() == List.class) {
      value.forEach(item -> check(member.item(), item));
    } else if (member.rawType().isRecord()) {
      String what = "'" + member.name() + "'";
      try {
        checkMembers(what, Member.of(member.rawType()), object(what, value));
      } catch (QuorateException e) {
        throw e.within(member.name());
      }
    }
  }

  private static ObjectNode object(String what, JsonNode json) {
    if (json instanceof ObjectNode object) {
      return object;
    }
    throw invalid(what + " must be a JSON object");
  }

  private static QuorateException rejection(Member member, String what) {
    return new QuorateException(
            member.name().equals("page_token")
                ? ErrorCode.PAGE_TOKEN_INVALID
                : ErrorCode.INVALID_ARGUMENT,
            "'" + member.name() + "' must be " + what)
        .withField(member.name());
  }
}
