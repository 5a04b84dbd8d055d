package io.quorate.storage.identity;

import io.quorate.storage.file.DurableFiles;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code node.json}. It is replaced atomically by renaming a synced temporary file, so a
 * crash leaves the old or the new one.
 */
final class IdentityFile {
  private static final int FORMAT = 1;

  private final Path file;

  IdentityFile(Path dataDir) {
    this.file = dataDir.resolve("node.json");
  }

  /** Reads the stored identity; empty when the directory is new. */
  Optional<NodeIdentity> read() {
    String text;
    try {
      if (!Files.exists(file)) {
        return Optional.empty();
      }
      text = Files.readString(file);
    } catch (IOException e) {
      throw new IdentityException(file + " can't be read: " + e.getMessage(), e);
    }
    try {
      return Optional.of(decode(new JsonObject(text)));
    } catch (DecodeException | ClassCastException | NullPointerException e) {
      throw new IdentityException(
          file
              + " is damaged. It is this node's identity, so the node can't start without it. Replace"
              + " the node by another one: quorate cluster replace OLD NEW",
          e);
    }
  }

  void write(NodeIdentity identity) {
    byte[] bytes = encode(identity).encodePrettily().getBytes(StandardCharsets.UTF_8);
    try {
      DurableFiles.replace(file, ByteBuffer.wrap(bytes));
    } catch (IOException e) {
      throw new IdentityException(file + " can't be written: " + e.getMessage(), e);
    }
  }

  static JsonObject encode(NodeIdentity identity) {

    JsonObject replicas = new JsonObject();
    identity.replicas().forEach((group, voters) -> replicas.put(group, new JsonArray(voters)));

    return new JsonObject()
        .put("format", FORMAT)
        .put("node_id", identity.nodeId())
        .put("incarnation", identity.incarnation())
        .put("cluster_name", identity.clusterName())
        .put("cluster_id", identity.clusterId())
        .put("replicas", replicas)
        .put("joined", new JsonObject(new TreeMap<String, Object>(identity.joined())))
        .put("peers", new JsonObject(new TreeMap<String, Object>(identity.peers())))
        .put("addresses", new JsonObject(new TreeMap<String, Object>(identity.addresses())))
        .put("left_epoch", identity.leftEpoch());
  }

  NodeIdentity decode(JsonObject json) {
    Object format = json.getValue("format");
    if (!Integer.valueOf(FORMAT).equals(format)) {
      throw new IdentityException(
          file + " has format " + format + "; this version knows " + FORMAT);
    }
    SortedMap<String, List<String>> replicas = new TreeMap<>();
    JsonObject groups = json.getJsonObject("replicas");
    for (String group : groups.fieldNames()) {
      replicas.put(group, groups.getJsonArray(group).stream().map(IdentityFile::text).toList());
    }
    SortedMap<String, Long> joined = new TreeMap<>();
    JsonObject epochs = json.getJsonObject("joined", new JsonObject());
    epochs.fieldNames().forEach(group -> joined.put(group, epochs.getLong(group)));

    return new NodeIdentity(
        text(json.getValue("node_id")),
        text(json.getValue("incarnation")),
        text(json.getValue("cluster_name")),
        text(json.getValue("cluster_id")),
        replicas,
        joined,
        texts(json.getJsonObject("peers")),
        texts(json.getJsonObject("addresses", new JsonObject())),
        json.getLong("left_epoch", 0L));
  }

  private static SortedMap<String, String> texts(JsonObject json) {
    SortedMap<String, String> texts = new TreeMap<>();
    json.forEach(field -> texts.put(field.getKey(), text(field.getValue())));
    return texts;
  }

  /** Requires a string: a null would fail much later, far from its cause in this file. */
  private static String text(@Nullable Object value) {
    if (value instanceof String text) {
      return text;
    }
    throw new DecodeException(value + " is not a text");
  }
}
