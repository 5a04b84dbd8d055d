package io.quorate.storage.config;

import io.quorate.proto.config.ConfigException;
import io.quorate.proto.secret.MasterKeySource;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where backups are, the same for all nodes; and what they are encrypted under.
 *
 * @param directory a directory that all nodes share
 * @param bucket instead of it
 * @param keys without any, backups are not encrypted
 * @param archiveMs how often changes since the last backup are stored too, for restores to any
 *     moment; 0: never
 * @param bytesPerSecond at which a node writes backups; 0: as it writes snapshots, together with
 *     them
 */
public record BackupConfig(
    Optional<Path> directory,
    Optional<S3Bucket> bucket,
    MasterKeySource keys,
    long archiveMs,
    int ownerRestores,
    long bytesPerSecond) {

  /**
   * S3 or a store that speaks its protocol. Credentials come from where the AWS tools look for
   * them.
   *
   * @param prefix what all object names begin with; may be empty
   * @param endpoint of a store that is not Amazon's
   * @param ca certificates in PEM that the endpoint is trusted by, in place of the system's
   */
  public record S3Bucket(
      String name, String prefix, String region, Optional<URI> endpoint, Optional<Path> ca) {}

  /** Only a store: no archive, no restores by owners, no rate limit of its own. */
  public BackupConfig(Optional<Path> directory, Optional<S3Bucket> bucket, MasterKeySource keys) {
    this(directory, bucket, keys, 0, 0, 0);
  }

  public BackupConfig {
    if (directory.isPresent() && bucket.isPresent()) {
      throw new ConfigException("set either backup.directory or backup.s3.bucket");
    }
  }
}
