package io.quorate.cli.machine;

import io.quorate.cli.Shell;
import io.quorate.internal.v1.SecretsRecord;
import io.quorate.model.machine.SharedFile;
import io.quorate.model.secret.MasterKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file with which a repeated command continues the replacement that this machine has requested.
 * The new secrets are staged beside the recovery file, and replace it once the cluster has accepted
 * them. Secrets that it has not accepted are never offered again, because a machine that is about
 * to be expelled may have named its own key as a recipient's.
 *
 * @param masterKeyId identifies the secrets
 * @param password replaces the first one of {@code admin}; may be empty
 * @param changesRoot whether clients need a new {@code ca.pem}
 */
record UnfinishedRotation(
    int format,
    long generation,
    String masterKeyId,
    String recoveryFile,
    String password,
    boolean changesRoot) {
  static final int FORMAT = 1;
  private static final String FILE = "secrets.unfinished";

  UnfinishedRotation {
    Stream.of(masterKeyId, recoveryFile, password).forEach(Objects::requireNonNull);
  }

  /** The request of an earlier command, if the cluster's last replacement is that one. */
  static Optional<UnfinishedRotation> begun(MachineFiles files, SecretsRecord record)
      throws IOException {
    return files.exists(FILE)
        ? Optional.of(
                VersionedJson.read(
                    files.path(FILE), FORMAT, UnfinishedRotation.class, "a replacement's state"))
            .filter(requested -> requested.masterKeyId.equals(record.getMasterKeyId()))
        : Optional.empty();
  }

  /** The recovery file, unless it was moved away, or a file with other secrets has its name now. */
  Optional<Path> committed() throws IOException {
    if (!Files.exists(path())) {
      return Optional.empty();
    }
    String keys = RecoveryFile.read(path()).files().get(SharedFile.MASTER_KEY.fileName());
    return keys != null && MasterKeys.parse(keys).keyIds().contains(masterKeyId)
        ? Optional.of(path())
        : Optional.empty();
  }

  private Path path() {
    return Path.of(recoveryFile);
  }

  private Path staged() {
    return Path.of(recoveryFile + ".new");
  }

  /** Saves the new secrets. Call it before the request. */
  void stage(RecoveryFile next, MachineFiles files) throws IOException {
    files.writePrivate(FILE, VersionedJson.format(this));
    Files.deleteIfExists(staged());
    var _ = next.write(staged());
  }

  /** Puts the staged files in place, once the job has begun. It can be repeated. */
  void commit(SecretsRecord record, MachineFiles files, Shell shell) throws IOException {
    if (record.getResetUsersCount() > 0) {
      files.writePrivate(FirstMachine.PASSWORD, password + "\n");
    }
    if (record.getResetUsersList().contains("default/admin")) {
      Files.deleteIfExists(files.path(FirstMachine.DEFAULT_PASSWORD));
    }
    if (!Files.exists(staged())) {
      return;
    }
    if (Files.exists(path()) && !backupKeys(staged()).containsAll(backupKeys(path()))) {
      Path kept = Path.of(recoveryFile + ".before-" + generation);
      Files.move(path(), kept, StandardCopyOption.ATOMIC_MOVE);
      shell.say(
          "warning: " + kept + " has keys of old backups that the cluster lacks; keep it too");
    }
    Files.move(staged(), path(), StandardCopyOption.ATOMIC_MOVE);
    MachineFiles.sync(path().resolveSibling(""));
  }

  private static Set<String> backupKeys(Path file) throws IOException {
    var texts = RecoveryFile.read(file).files();
    return texts
        .getOrDefault(
            SharedFile.BACKUP_KEY.fileName(),
            texts.getOrDefault(SharedFile.MASTER_KEY.fileName(), ""))
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .collect(Collectors.toSet());
  }

  static void finish(MachineFiles files) throws IOException {
    Files.deleteIfExists(files.path(FILE));
  }

  @Override
  public String toString() {
    return "UnfinishedRotation[" + generation + "]";
  }
}
