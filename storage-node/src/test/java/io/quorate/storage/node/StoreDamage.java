package io.quorate.storage.node;

import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.storage.background.backup.store.BackupFile;
import io.quorate.storage.background.backup.store.BackupStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;

/** Damages one file of a backup store in a random way, and repairs it when it is closed. */
record StoreDamage(Path file, Kind kind, byte[] intact) implements AutoCloseable {
  enum Kind {
    CHANGED,
    TRUNCATED,
    DELETED,
    REKEYED
  }

  /**
   * @param store has the file's key
   */
  static StoreDamage of(Path file, Random random, BackupStore store) throws IOException {
    byte[] intact = Files.readAllBytes(file);
    boolean isEncrypted = file.toString().matches(".*\\.(qsnap|qseg)");
    Kind kind = Kind.values()[random.nextInt(Kind.values().length - (isEncrypted ? 0 : 1))];
    StoreDamage damage = new StoreDamage(file, kind, intact);
    switch (kind) {
      case CHANGED -> {
        byte[] changed = intact.clone();
        changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(8));
        Files.write(file, changed);
      }
      case TRUNCATED -> Files.write(file, Arrays.copyOf(intact, random.nextInt(intact.length)));
      case DELETED -> Files.delete(file);
      case REKEYED -> damage.rekey(store);
    }
    return damage;
  }

  /** Writes the same content under a key that the cluster lacks. */
  private void rekey(BackupStore store) throws IOException {
    byte[] content;
    try (InputStream in = Channels.newInputStream(store.decrypt(directory(), name()))) {
      content = in.readAllBytes();
    }
    BackupStore other = new BackupStore(store.files(), MasterKeySource.text(MasterKeys.newKey()));
    try (BackupFile out = other.createFile(directory(), name())) {
      out.write(content);
      out.commit();
    }
  }

  String directory() {
    return file.getParent().getFileName().toString();
  }

  String name() {
    return file.getFileName().toString();
  }

  @Override
  public void close() throws IOException {
    Files.write(file, intact);
  }

  @Override
  public String toString() {
    return kind + " " + directory() + "/" + name();
  }
}
