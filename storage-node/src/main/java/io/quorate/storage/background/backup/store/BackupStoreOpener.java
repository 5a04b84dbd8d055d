package io.quorate.storage.background.backup.store;

import io.quorate.model.backup.StoredBackups;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.storage.platform.config.BackupConfig;
import io.quorate.storage.platform.config.NodeConfigFile;
import java.nio.file.Path;
import java.util.Optional;

/** Opens backup stores for the command line. */
public final class BackupStoreOpener implements StoredBackups.Opener {
  @Override
  public StoredBackups open(
      Optional<Path> config, Optional<Path> directory, Optional<Path> keyFile) {
    if (config.isPresent()) {
      return BackupStore.offline(NodeConfigFile.read(config.get(), System.getenv()).backup());
    }
    MasterKeySource keys = keyFile.map(MasterKeySource::file).orElse(MasterKeySource.NONE);
    return BackupStore.offline(new BackupConfig(directory, Optional.empty(), keys));
  }
}
