package io.quorate.cli.machine;

import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.certs.RootAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;

/**
 * The root that {@code init} creates. Its key is never among the machine's files, so it goes into a
 * provisional recovery file before the cluster exists. The machine notes that file's path, for a
 * repetition that runs in another directory.
 *
 * @param recoveryFile the file that this command saves
 */
record NewRoot(MachineFiles files, Path recoveryFile) {
  private static final String NOTE = "init.recovery-file";

  /** A repetition keeps the root of the provisional file, so that no root's key is overwritten. */
  RootAuthority choose() throws IOException {
    Optional<RootAuthority> here = provisionalRoot(recoveryFile);
    return here.isPresent()
        ? here.get()
        : provisionalRoot(noted()).orElseGet(RootAuthority::create);
  }

  /** Saves the root's key with the secrets of the cluster that is about to be founded. */
  void save(RootAuthority root, SharedConfiguration shared) throws IOException {
    MachineReply planned =
        MachineReply.newBuilder()
            .setShared(shared)
            .setTimeMs(System.currentTimeMillis())
            .setDataGroups(Integer.parseInt(shared.getSettingsOrDefault("bootstrap.groups", "4")))
            .build();
    var _ = RecoveryFile.of(planned).withRoot(root).write(recoveryFile);
    deleteEarlier();
    files.writePrivate(NOTE, recoveryFile.toAbsolutePath().toString());
  }

  /** The root of this machine's files, if the file with its key is still there. */
  Optional<RootAuthority> saved() throws IOException {
    Optional<RootAuthority> root = RecoveryFile.rootIn(noted());
    return root.isPresent() && files.trusts(root.get()) ? root : Optional.empty();
  }

  /** Call it once the final recovery file is saved. */
  void finish() throws IOException {
    deleteEarlier();
    Files.deleteIfExists(files.path(NOTE));
  }

  /** Deletes a provisional file at another path, if this command's file has its root. */
  private void deleteEarlier() throws IOException {
    Optional<X509Certificate> earlier = provisionalRoot(noted()).map(RootAuthority::certificate);
    if (earlier.isPresent()
        && earlier.equals(RecoveryFile.rootIn(recoveryFile).map(RootAuthority::certificate))
        && !Files.isSameFile(noted(), recoveryFile)) {
      Files.delete(noted());
    }
  }

  private Path noted() throws IOException {
    return files.exists(NOTE) ? Path.of(files.read(NOTE)) : recoveryFile;
  }

  private static Optional<RootAuthority> provisionalRoot(Path file) throws IOException {
    Optional<RootAuthority> root = RecoveryFile.rootIn(file);
    return root.isPresent() && RecoveryFile.read(file).isProvisional() ? root : Optional.empty();
  }
}
