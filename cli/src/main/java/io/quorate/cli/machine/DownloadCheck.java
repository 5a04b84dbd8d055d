package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.machine.SharedFile;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.admin.BackupEnvelope;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the wrong recovery file for a downloaded backup before a cluster is founded with it. */
final class DownloadCheck {
  /** The body begins with the kind of its key, and then has a secret that this key has sealed. */
  private static final int SEAL_HEAD_BYTES = 16;

  private DownloadCheck() {}

  static void requireKey(Path download, SharedConfiguration shared) throws IOException {
    // Only a node knows the keys of a command or a setting, and a pipe can be read only once.
    if (!Files.isRegularFile(download)
        || shared.containsSettings("cluster.master_key")
        || shared.getSettingsMap().keySet().stream().anyMatch(key -> key.endsWith("key_command"))) {
      return;
    }
    List<String> keyIds =
        Stream.of(SharedFile.BACKUP_KEY, SharedFile.MASTER_KEY)
            .map(file -> shared.getFilesOrDefault(file.fileName(), ""))
            .filter(keys -> !keys.isBlank())
            .flatMap(keys -> MasterKeys.parse(keys).keyIds().stream())
            .toList();
    String needed = keyIdOf(download);
    if (!keyIds.contains(needed)) {
      throw CliException.conflict(
          ("%s is encrypted with key %s, which the recovery file lacks, and nothing was changed."
                  + " Use the newest recovery file. If you chose a key for the download, give it as --key-file")
              .formatted(download, needed));
    }
  }

  private static String keyIdOf(Path download) throws IOException {
    try (InputStream file = Files.newInputStream(download)) {
      InputStream body = new BackupEnvelope(file);
      body.skipNBytes(1);
      return MasterKeys.keyIdOf(body.readNBytes(SEAL_HEAD_BYTES))
          .orElseThrow(() -> BackupEnvelope.damaged("its header is changed"));
    }
  }
}
