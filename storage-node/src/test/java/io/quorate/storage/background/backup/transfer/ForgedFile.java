package io.quorate.storage.background.backup.transfer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.admin.BackupInfo;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.key.Shards;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotMetadata;
import io.quorate.storage.data.snapshot.SnapshotWriter;
import io.quorate.storage.platform.file.NewFile;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A backup of the tenant acme, whose rows and manifest a test can change at will. */
final class ForgedFile {
  static final String ID = "acme-20270114-c1c1c1-12-h5d41402a";
  static final String PART = "g1-n1-1-2.qsnap";
  static final int TENANT = 7;
  static final int SHARDS = 4;

  private final Map<byte[], List<Version>> rows = new TreeMap<>(Arrays::compareUnsigned);
  final ObjectNode manifest =
      ApiJson.MAPPER.valueToTree(
          new BackupInfo(
              2,
              ID,
              "c1",
              "acme",
              SHARDS,
              "2027-01-14T08:00:00Z",
              0,
              0,
              true,
              List.of(new BackupInfo.Part(PART, "g1", 0, SHARDS - 1, 9, 0, 0)),
              List.of(new BackupInfo.Tenant("acme", TENANT, SHARDS, List.of("g1")))));

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static byte[] storeKey(int tenantId, byte[] key) {
    return StoreKeys.of(tenantId, Shards.shardOf(key, SHARDS), key);
  }

  static Version version(byte[] value) {
    return new Version(1, 1, 1, 0, 0, value);
  }

  ForgedFile put(String key, byte[] value) {
    return row(storeKey(TENANT, bytes(key)), version(value));
  }

  ForgedFile row(byte[] storeKey, Version... versions) {
    rows.put(storeKey, List.of(versions));
    long keys = rows.keySet().stream().filter(key -> !StoreKeys.isKept(key)).count();
    manifest.put("keys", keys);
    firstPart().put("keys", keys);
    return this;
  }

  ObjectNode firstPart() {
    return (ObjectNode) manifest.get("parts").get(0);
  }

  ObjectNode tenant() {
    return (ObjectNode) manifest.get("tenants").get(0);
  }

  BackupInfo info() {
    return ApiJson.MAPPER.convertValue(manifest, BackupInfo.class);
  }

  byte[] part() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    NewFile file =
        new NewFile() {
          @Override
          public void commit() {}

          @Override
          public void close() {}

          @Override
          public void write(byte[] more, int offset, int length) {
            bytes.write(more, offset, length);
          }
        };
    var info = new SnapshotMetadata(ID, "g1", 1, new Position(0, 0, 9, 9, 0, 0, 0));
    try (SnapshotWriter out =
        SnapshotWriter.create(file, info, true, BackgroundThrottle.unlimited(), () -> false)) {
      for (Map.Entry<byte[], List<Version>> row : rows.entrySet()) {
        out.add(row.getKey(), row.getValue());
      }
      var _ = out.finish();
    }
    return bytes.toByteArray();
  }

  /** The file, encrypted with this key and with valid checksums. */
  byte[] sealed(String key, boolean claimsClusterKey) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(content);
    byte[] json = ApiJson.MAPPER.writeValueAsBytes(manifest);
    byte[] part = part();
    out.writeInt(json.length);
    out.write(json);
    for (int i = 0; i < manifest.get("parts").size(); i++) {
      out.writeLong(part.length);
      out.write(part);
    }
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    FileFormat.write(
        file, MasterKeys.parse(key), claimsClusterKey, content.size(), content::writeTo);
    return file.toByteArray();
  }
}
