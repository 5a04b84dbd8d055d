package io.quorate.storage.background.backup.files;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.platform.config.BackupConfig.S3Bucket;
import io.quorate.storage.platform.file.NewFile;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A backup store in an S3 or S3-compatible bucket. A file is an object. */
public final class S3Files implements BackupFiles {
  private static final Logger LOG = LoggerFactory.getLogger(S3Files.class);

  /** A part of 16 MiB meets this deadline at 140 kB a second. */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(2);

  /** Well below the quarter of an hour for which a job waits for the store. */
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(5);

  /** The most keys that S3 returns in one response. */
  private static final int MAX_KEYS = 1_000;

  private static final int FORBIDDEN = 403;
  private static final int NOT_IMPLEMENTED = 501;
  private static final int NO_SPACE = 507;

  private final S3Connection connection;
  private final String bucket;
  private final String prefix;

  public S3Files(S3Bucket bucket) {
    this(bucket, ATTEMPT_TIMEOUT, CALL_TIMEOUT);
  }

  public S3Files(S3Bucket bucket, Duration attemptTimeout, Duration callTimeout) {
    this.connection = new S3Connection(bucket, attemptTimeout, callTimeout);
    this.bucket = bucket.name();
    this.prefix = bucket.prefix().replaceFirst("/*$", bucket.prefix().isEmpty() ? "" : "/");
  }

  @Override
  public List<String> directories() throws IOException {
    return connection.call(
        prefix,
        s3 ->
            s3
                .listObjectsV2Paginator(page -> page.bucket(bucket).prefix(prefix).delimiter("/"))
                .commonPrefixes()
                .stream()
                .map(CommonPrefix::prefix)
                .map(name -> name.substring(prefix.length(), name.length() - 1))
                .toList());
  }

  @Override
  public List<String> list(String directory) throws IOException {
    String home = prefix + directory + "/";
    return connection.call(
        home,
        s3 ->
            s3.listObjectsV2Paginator(page -> page.bucket(bucket).prefix(home)).contents().stream()
                .map(S3Object::key)
                .map(key -> key.substring(home.length()))
                .toList());
  }

  @Override
  public List<String> list(String directory, String after, int limit) throws IOException {
    String home = prefix + directory + "/";
    Consumer<ListObjectsV2Request.Builder> request =
        page ->
            page.bucket(bucket)
                .prefix(home)
                .startAfter(home + after)
                .maxKeys(Math.min(limit, MAX_KEYS));
    return connection.call(
        home,
        s3 -> {
          // A store may return fewer keys than requested although it has more.
          List<String> names = new ArrayList<>();
          Iterator<S3Object> objects = s3.listObjectsV2Paginator(request).contents().iterator();
          while (names.size() < limit && objects.hasNext()) {
            names.add(objects.next().key().substring(home.length()));
          }
          return names;
        });
  }

  @Override
  public long size(String directory, String name) throws IOException {
    String key = prefix + directory + "/" + name;
    return connection.call(
        key, s3 -> s3.headObject(head -> head.bucket(bucket).key(key)).contentLength());
  }

  @Override
  public NewFile create(String directory, String name) {
    return new S3Upload(connection, prefix + directory + "/" + name);
  }

  @Override
  public SeekableByteChannel open(String directory, String name) throws IOException {
    return new S3Download(connection, prefix + directory + "/" + name, size(directory, name));
  }

  @Override
  public void delete(String directory, String name) throws IOException {
    String key = prefix + directory + "/" + name;
    var _ = connection.call(key, s3 -> s3.deleteObject(d -> d.bucket(bucket).key(key)));
  }

  @Override
  public void deleteDirectory(String directory) throws IOException {
    List<String> page = list(directory, "", MAX_KEYS);
    while (!page.isEmpty()) {
      for (String name : page) {
        delete(directory, name);
      }
      page = list(directory, page.get(page.size() - 1), MAX_KEYS);
    }
    deleteUncommitted(directory);
  }

  /** Parts only cost money, and a lifecycle rule can delete them, so a denial is no failure. */
  @Override
  public void deleteUncommitted(String directory) throws IOException {
    String home = prefix + directory + "/";
    try {
      Iterator<MultipartUpload> uploads =
          connection.call(
              home,
              s3 ->
                  s3.listMultipartUploadsPaginator(l -> l.bucket(bucket).prefix(home))
                      .uploads()
                      .iterator());
      // The iterator fetches further pages, so its failures need the same translation.
      while (connection.call(home, _ -> uploads.hasNext())) {
        MultipartUpload upload = connection.call(home, _ -> uploads.next());
        S3Upload.abort(connection, upload.key(), upload.uploadId());
      }
    } catch (IOException e) {
      if (!(e.getCause() instanceof S3Exception answer)
          || (answer.statusCode() != FORBIDDEN && answer.statusCode() != NOT_IMPLEMENTED)) {
        throw e;
      }
      LOG.warn(
          "unfinished uploads not deleted; allow s3:ListBucketMultipartUploads and"
              + " s3:AbortMultipartUpload, or add a lifecycle rule that aborts them error={}",
          e.getMessage());
    }
  }

  @Override
  public ErrorCode codeOf(IOException failure) {
    if (failure.getCause() instanceof S3Exception answer) {
      if (answer.awsErrorDetails() != null
          && "NoSuchBucket".equals(answer.awsErrorDetails().errorCode())) {
        return ErrorCode.BACKUP_STORE_NOT_FOUND;
      }
      return switch (answer.statusCode()) {
        case 401, FORBIDDEN -> ErrorCode.BACKUP_STORE_DENIED;
        case NO_SPACE -> ErrorCode.BACKUP_STORE_FULL;
        default -> ErrorCode.BACKUP_STORE_FAILED;
      };
    }
    return ErrorCode.BACKUP_STORE_FAILED;
  }

  @Override
  public String toString() {
    return connection.url(prefix);
  }

  @Override
  public void disconnect() {
    connection.close();
  }
}
