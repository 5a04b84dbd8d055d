package io.quorate.gateway.openapi;

import com.fasterxml.jackson.databind.JavaType;
import io.quorate.client.admin.BackupFileRequests;
import io.quorate.client.admin.RevertRequests;
import io.quorate.client.admin.Schema;
import io.quorate.client.admin.Tagged;
import io.quorate.client.admin.UserRequests.Page;
import io.quorate.gateway.admin.action.RevocationHeader;
import io.quorate.proto.admin.AdminAction;
import io.quorate.proto.admin.AdminAction.Location;
import io.quorate.proto.admin.Member;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The admin API's part of the document, made from what its records declare. Pure. */
final class AdminDescription {
  private static final Map<Integer, String> ERRORS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry(400, "BadRequest"),
              Map.entry(401, "Unauthenticated"),
              Map.entry(403, "Forbidden"),
              Map.entry(404, "NotFound"),
              Map.entry(409, "Conflict"),
              Map.entry(410, "Gone"),
              Map.entry(412, "PreconditionFailed"),
              Map.entry(414, "UriTooLong"),
              Map.entry(413, "PayloadTooLarge"),
              Map.entry(415, "UnsupportedMediaType"),
              Map.entry(422, "Unprocessable"),
              Map.entry(429, "TooManyRequests"),
              Map.entry(500, "InternalError"),
              Map.entry(503, "Unavailable"),
              Map.entry(504, "TimedOut"),
              Map.entry(507, "QuotaExceeded")));

  private static final String TIME_SPAN =
      "^([0-9]{1,12}([.][0-9]{1,9})? *([dhmsDHMS]|[mM][sS]) *){1,5}$";

  private final JsonObject paths = new JsonObject();
  private final JsonObject schemas = new JsonObject();

  private AdminDescription() {}

  /** Returns the OpenAPI paths and components of the actions. */
  static JsonObject of(List<AdminAction<?>> actions) {
    AdminDescription all = new AdminDescription();
    actions.forEach(all::add);
    return new JsonObject()
        .put("paths", all.paths)
        .put("components", new JsonObject().put("schemas", all.schemas));
  }

  private void add(AdminAction<?> action) {
    JsonObject operation =
        new JsonObject()
            .put("operationId", action.name())
            .put("tags", new JsonArray().add("admin"))
            .put("summary", action.route().summary());
    putText(operation, "description", action.route().description());
    JsonArray parameters = new JsonArray();
    for (Location place : List.of(Location.PATH, Location.QUERY, Location.HEADER)) {
      action.membersIn(place).forEach(member -> parameters.add(parameter(member, place)));
    }
    if (!parameters.isEmpty()) {
      operation.put("parameters", parameters);
    }
    List<Member> body = action.membersIn(Location.BODY);
    if (action.takesBytes()) {
      JsonObject media = JsonObject.of("schema", new JsonObject(), "example", "QBACKUP");
      JsonObject bytes = JsonObject.of("application/octet-stream", media);
      operation.put("requestBody", JsonObject.of("required", true, "content", bytes));
    } else if (!body.isEmpty()) {
      operation.put("requestBody", requestBody(body));
    }
    if (!paths.containsKey(action.path())) {
      paths.put(action.path(), new JsonObject());
    }
    paths
        .getJsonObject(action.path())
        .put(action.method().toLowerCase(Locale.ROOT), operation.put("responses", answers(action)));
  }

  private JsonObject parameter(Member member, Location place) {
    JsonObject parameter =
        new JsonObject()
            .put("name", AdminAction.nameOf(member))
            .put("in", place.name().toLowerCase(Locale.ROOT))
            .put("required", !member.isOptional())
            .put(
                "schema",
                member.rawType() == byte[].class
                    ? typed(member, "string")
                    : requested(member.present()));
    putText(parameter, "description", member.schema().value());
    putText(parameter, "example", member.schema().example());
    return parameter;
  }

  private JsonObject requestBody(List<Member> members) {
    JsonObject example = new JsonObject();
    for (Member member : members) {
      String text = member.schema().example();
      if (!text.isEmpty()) {
        boolean isList = member.rawType() == List.class;
        boolean isText = (isList ? member.item() : member).rawType() == String.class;
        Object value = isText ? text : Json.decodeValue(text);
        example.put(member.name(), isList ? new JsonArray().add(value) : value);
      }
    }
    JsonObject content = new JsonObject().put("schema", strict(members)).put("example", example);
    return new JsonObject()
        .put("required", members.stream().anyMatch(member -> !member.isOptional()))
        .put("content", new JsonObject().put("application/json", content));
  }

  private JsonObject answers(AdminAction<?> action) {
    JsonObject headers =
        new JsonObject()
            .put("Quorate-Request-Id", ref("headers", "RequestId"))
            .put("Cache-Control", ref("headers", "NoStore"));
    if (action.response().isTypeOrSubTypeOf(Tagged.class)) {
      headers.put("ETag", JsonObject.of("schema", JsonObject.of("type", "string")));
    }
    if (RevocationHeader.isOf(action)) {
      headers.put(
          RevocationHeader.NAME,
          JsonObject.of(
              "description", RevocationHeader.MEANING, "schema", JsonObject.of("type", "string")));
    }
    JsonObject success = new JsonObject().put("description", "Done").put("headers", headers);
    if (action.response().hasRawClass(byte[].class)) {
      JsonObject bytes = new JsonObject().put("schema", new JsonObject());
      success.put("content", new JsonObject().put("application/octet-stream", bytes));
    } else if (!action.response().hasRawClass(Void.class)) {
      JsonObject content = new JsonObject().put("schema", answer(action.response()));
      success.put("content", new JsonObject().put("application/json", content));
    }
    JsonObject answers = new JsonObject().put(Integer.toString(action.route().status()), success);
    boolean isRead = action.method().equals("GET");
    // Any request of a transfer reports its failure, also a read.
    boolean isTransfer = action.request().getEnclosingClass() == BackupFileRequests.class;
    ERRORS.forEach((status, name) -> {
      boolean isPossible =
          switch (status) {
            case 400 -> !isRead || isTransfer || names(action, Location.QUERY);
            case 404 -> names(action, Location.PATH) || names(action, Location.QUERY);
            case 412 -> names(action, Location.HEADER) && !isTransfer;
            case 410, 414 ->
                !isRead && action.request().getEnclosingClass() == RevertRequests.class;
            case 409, 413, 415, 422, 429 -> !isRead || isTransfer;
            case 507 -> isTransfer;
            default -> true;
          };
      if (isPossible) {
        answers.put(status.toString(), ref("responses", name));
      }
    });
    return answers;
  }

  private static boolean names(AdminAction<?> action, Location place) {
    return !action.membersIn(place).isEmpty();
  }

  private JsonObject answer(JavaType type) {
    boolean isPage = type.hasRawClass(Page.class);
    if (!isPage && !type.isCollectionLikeType()) {
      return component(type.getRawClass());
    }
    JsonObject item = component(type.containedType(0).getRawClass());
    JsonObject properties =
        new JsonObject().put("items", new JsonObject().put("type", "array").put("items", item));
    if (isPage) {
      properties.put("next_page_token", new JsonObject().put("type", "string"));
    }
    return object(new JsonArray().add("items"), properties);
  }

  private JsonObject component(Class<?> type) {
    String name = nameOf(type);
    if (!schemas.containsKey(name)) {
      JsonArray required = new JsonArray();
      JsonObject properties = new JsonObject();
      schemas.put(name, object(required, properties));
      for (Member member : Member.of(type)) {
        if (!member.isLeftOut()) {
          required.add(member.name());
        }
        properties.put(member.name(), described(member, value(member)));
      }
    }
    return ref("schemas", name);
  }

  /** Such as {@code Issuer} for {@code IssuerInfo}, {@code IssuerGrant} for its {@code Grant}. */
  private static String nameOf(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return (outer == null || !outer.isRecord() ? "" : nameOf(outer))
        + type.getSimpleName().replaceAll("Info$", "");
  }

  /** The schema of a request object that allows only these members. */
  private JsonObject strict(List<Member> members) {
    JsonArray required = new JsonArray();
    JsonObject properties = new JsonObject();
    for (Member member : members) {
      if (!member.isOptional()) {
        required.add(member.name());
      }
      properties.put(member.name(), described(member, requested(member)));
    }
    return object(required, properties).put("additionalProperties", false);
  }

  private static JsonObject object(JsonArray required, JsonObject properties) {
    return new JsonObject()
        .put("type", "object")
        .put("required", required)
        .put("properties", properties);
  }

  /** The schema of a member of a request. */
  private JsonObject requested(Member member) {
    if (member.rawType() == String.class) {
      return value(member).put("minLength", 1).put("maxLength", member.schema().maxLength());
    }
    return member.rawType().isRecord()
        ? strict(Member.of(member.rawType())).mergeIn(typed(member, "object"))
        : value(member);
  }

  private JsonObject value(Member member) {
    Schema schema = member.schema();
    if (member.rawType().isRecord()) {
      return orNull(member, component(member.rawType()));
    }
    if (member.rawType() == List.class) {
      return typed(member, "array").put("items", value(member.item()));
    }
    if (member.rawType() == byte[].class) {
      JsonObject bytes = ref("schemas", "KeyBound");
      return member.isLeftOut() ? bytes : orNull(member, bytes);
    }
    if (member.isInteger()) {
      return typed(member, "integer").put("format", "int64").put("minimum", schema.minimum());
    }
    if (member.rawType() == double.class) {
      return typed(member, "number");
    }
    if (member.rawType() == Double.class) {
      // A metric sample, or null for a gap.
      return new JsonObject().put("type", new JsonArray().add("number").add("null"));
    }
    JsonObject value = typed(member, member.isBoolean() ? "boolean" : "string");
    if (schema.format().equals(Schema.TIME_SPAN)) {
      value.put("pattern", TIME_SPAN);
    } else {
      putText(value, "format", schema.format());
    }
    if (schema.values().length > 0) {
      value.put("enum", new JsonArray(List.of((Object[]) schema.values())));
    }
    return value;
  }

  /** Allows null beside a reference, if the member is nullable. */
  private static JsonObject orNull(Member member, JsonObject reference) {
    return member.isNullable()
        ? JsonObject.of("anyOf", JsonArray.of(reference, JsonObject.of("type", "null")))
        : reference;
  }

  private static JsonObject typed(Member member, String type) {
    Object types = member.isNullable() ? new JsonArray().add(type).add("null") : type;
    return new JsonObject().put("type", types);
  }

  private static JsonObject described(Member member, JsonObject schema) {
    putText(schema, "description", member.schema().value());
    return schema;
  }

  private static void putText(JsonObject into, String name, String text) {
    if (!text.isEmpty()) {
      into.put(name, text);
    }
  }

  private static JsonObject ref(String kind, String name) {
    return new JsonObject().put("$ref", "#/components/" + kind + "/" + name);
  }
}
