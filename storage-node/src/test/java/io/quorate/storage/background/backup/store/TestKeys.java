package io.quorate.storage.background.backup.store;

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

  /** Decrypts the only part of the backup in this directory, and removes its manifest's MAC. */
  public static void removeEncryption(BackupStore store, Path home, String partName)
      throws IOException {
    Path part = home.resolve(partName);
    Path manifest = home.resolve(BackupDirectory.MANIFEST);
    String size = "\"size_bytes\":" + Files.size(part);
    byte[] plain;
    try (var channel = store.decrypt(home.getFileName().toString(), partName)) {
      plain = Channels.newInputStream(channel).readNBytes((int) channel.size());
    }
    Files.write(part, plain);
    Files.writeString(
        manifest,
        Files.readString(manifest)
            .replaceFirst(",\"mac\":\"\\w+\"", "")
            .replace(size, "\"size_bytes\":" + plain.length));
    Files.writeString(home.resolve("SHA256SUMS"), sum(manifest) + sum(part));
  }

  /** The line of a file in {@code SHA256SUMS}. */
  static String sum(Path file) throws IOException {
    return HexFormat.of().formatHex(Sha256.of(Files.readAllBytes(file)))
        + "  "
        + file.getFileName()
        + "\n";
  }
}
