package io.quorate.storage.background.backup.store;

import io.quorate.client.admin.BackupInfo;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.bytes.Sha256;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/** The key of the tests' stores, and backups as a release without a key has written them. */
public final class TestKeys {
  public static final String TEXT = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
  public static final MasterKeySource KEY = MasterKeySource.text(TEXT);

  private TestKeys() {}

  /** Decrypts the parts of the backup in this directory, and removes its manifest's MAC. */
  public static void removeEncryption(BackupStore store, Path home) throws IOException {
    String backupId = home.getFileName().toString();
    Path manifest = home.resolve(BackupDirectory.MANIFEST);
    String json = Files.readString(manifest).replaceFirst(",\"mac\":\"\\w+\"", "");
    StringBuilder sums = new StringBuilder();
    for (BackupInfo.Part part : store.read(backupId).parts()) {
      byte[] plain;
      try (var channel = store.decrypt(backupId, part.file())) {
        plain = Channels.newInputStream(channel).readNBytes((int) channel.size());
      }
      sums.append(sum(Files.write(home.resolve(part.file()), plain)));
      json =
          json.replaceAll(
              "\"size_bytes\":" + part.sizeBytes() + "\\b", "\"size_bytes\":" + plain.length);
    }
    Files.writeString(home.resolve("SHA256SUMS"), sum(Files.writeString(manifest, json)) + sums);
  }

  /** The line of a file in {@code SHA256SUMS}. */
  static String sum(Path file) throws IOException {
    return HexFormat.of().formatHex(Sha256.of(Files.readAllBytes(file)))
        + "  "
        + file.getFileName()
        + "\n";
  }
}
