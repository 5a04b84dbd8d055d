package io.quorate.storage.platform.config;

import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.config.ConfigException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The backup store, which is the same for all nodes, and the encryption of backups.
 *
 * @param directory a directory that all nodes share
 * @param bucket an alternative to the directory
 * @param keys none only for a command that reads unencrypted backups
 * @param archiveMs how often changes since the last backup are archived, for point-in-time
 *     restores; 0: never
 * @param bytesPerSecond a node's rate limit for backups; 0: no limit
 * @param isReadOnly whether the node must not change the store
 * @param hasDefaultSchedule whether a store gives the cluster a schedule
 * @param isRequired whether the cluster is in production, and so needs a backup
 */
public record BackupConfig(
    Optional<Path> directory,
    Optional<S3Bucket> bucket,
    MasterKeySource keys,
    long archiveMs,
    int ownerRestores,
    long bytesPerSecond,
    boolean isReadOnly,
    boolean hasDefaultSchedule,
    boolean isRequired) {
  /**
   * A bucket in S3 or an S3-compatible store. Credentials come from the standard AWS sources.
   *
   * @param prefix of all object names; may be empty
   * @param endpoint of a store that is not Amazon's
   * @param ca PEM certificates that verify the endpoint, instead of the system's trust store
   */
  public record S3Bucket(
      String name,
      String prefix,
      String region,
      Optional<URI> endpoint,
      Optional<Path> ca,
      Addressing addressing) {
    public boolean usesPathStyle() {
      return addressing == Addressing.AUTO ? endpoint.isPresent() : addressing == Addressing.PATH;
    }
  }

  /** Where a request to S3 names the bucket. */
  public enum Addressing {
    /** In the path if an endpoint is configured, otherwise in the host name. */
    AUTO,
    PATH,
    VIRTUAL_HOST
  }

  /** Only a store: no archive, no schedule, no restores by owners, no rate limit of its own. */
  public BackupConfig(Optional<Path> directory, Optional<S3Bucket> bucket, MasterKeySource keys) {
    this(directory, bucket, keys, 0, 0, 0, false, false, false);
  }

  public BackupConfig {
    if (directory.isPresent() && bucket.isPresent()) {
      throw new ConfigException("set either backup.directory or backup.s3.bucket");
    }
    if (isReadOnly || (directory.isEmpty() && bucket.isEmpty())) {
      archiveMs = 0;
    }
  }

  public boolean hasStore() {
    return directory.isPresent() || bucket.isPresent();
  }

  public boolean hasSameStoreAs(BackupConfig other) {
    return directory.equals(other.directory) && bucket.equals(other.bucket);
  }

  BackupConfig withKeys(MasterKeySource other) {
    return new BackupConfig(
        directory,
        bucket,
        other,
        archiveMs,
        ownerRestores,
        bytesPerSecond,
        isReadOnly,
        hasDefaultSchedule,
        isRequired);
  }
}
