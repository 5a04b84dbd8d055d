package io.quorate.gateway.openapi;

import io.quorate.gateway.http.JsonResponse;
import io.quorate.proto.admin.AdminAction;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The OpenAPI document of everything that a gateway serves, put together from one file per
 * capability and from what the requests of the admin API declare. Files share {@code components};
 * no two may describe the same path or name the same component. Tests check it against the served
 * routes. Immutable.
 *
 * @param json the whole document; not to be changed
 * @param body the encoded document
 * @param etag quoted; changes with the document
 */
public record ApiDocument(JsonObject json, Buffer body, String etag) {
  /** The file with the top-level fields. The other files have only paths and components. */
  private static final String FRAME = "openapi";

  private static final List<String> CAPABILITIES =
      List.of(
          "kv",
          "scan",
          "history",
          "changes",
          "batch",
          "bulk",
          "txn",
          "compact",
          "watch",
          "leases",
          "locks",
          "auth",
          "sso",
          "switch",
          "machine",
          "admin",
          "identity",
          "ui",
          "process",
          "direct",
          "audit");

  /**
   * Loads the document from the class path. Blocks for milliseconds: not for an event loop.
   *
   * @throws IllegalStateException when a file is missing or two files conflict
   */
  public static ApiDocument load() {
    JsonObject whole = read(FRAME);
    for (String capability : CAPABILITIES) {
      add(capability, read(capability), whole);
    }
    add("an admin request", AdminDescription.of(AdminAction.all()), whole);
    Buffer body = whole.toBuffer();
    return new ApiDocument(whole, body, JsonResponse.etag(body));
  }

  private static void add(String capability, JsonObject part, JsonObject whole) {
    merge(capability, whole.getJsonObject("paths"), part.getJsonObject("paths"));
    JsonObject components = part.getJsonObject("components", new JsonObject());
    for (String kind : components.fieldNames()) {
      JsonObject known = whole.getJsonObject("components");
      if (!known.containsKey(kind)) {
        known.put(kind, new JsonObject());
      }
      merge(capability, known.getJsonObject(kind), components.getJsonObject(kind));
    }
  }

  private static void merge(String capability, JsonObject into, JsonObject from) {
    for (String name : from.fieldNames()) {
      if (into.containsKey(name)) {
        throw new IllegalStateException(capability + " describes '" + name + "' again");
      }
      into.put(name, from.getValue(name));
    }
  }

  private static JsonObject read(String name) {
    String file = name + ".json";
    try (InputStream in = ApiDocument.class.getResourceAsStream(file)) {
      if (in == null) {
        throw new IllegalStateException(file + " is not on the class path");
      }
      return new JsonObject(Buffer.buffer(in.readAllBytes()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
