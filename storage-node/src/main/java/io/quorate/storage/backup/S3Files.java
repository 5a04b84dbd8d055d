package io.quorate.storage.backup;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.config.BackupConfig.S3Bucket;
import io.quorate.storage.file.NewFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * A backup store in an S3 or S3-compatible bucket. A file is an object, written by multipart
 * upload; reads fetch a few megabytes at a time.
 */
final class S3Files implements BackupFiles {
  /** The protocol allows 10,000 parts: files have up to 160 GB. */
  private static final int PART_BYTES = 16 << 20;

  private static final int READ_BYTES = 4 << 20;

  /** With the SDK's backoff, this covers an outage of about a minute. */
  private static final int ATTEMPTS = 8;

  /**
   * Deadline of a call with its retries. Sockets have no write timeout, so only this ends an upload
   * to a store that has stopped reading. The JDK's HTTP client can't be used for that: its close of
   * a TLS connection waits for the blocked write.
   */
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(10);

  /** The most keys that S3 returns in one response. */
  private static final int MAX_KEYS = 1_000;

  private static final int NO_SPACE = 507;

  private final S3Bucket bucket;
  private final String prefix;
  private final Duration callTimeout;
  private @Nullable S3Client client;

  S3Files(S3Bucket bucket) {
    this(bucket, CALL_TIMEOUT);
  }

  S3Files(S3Bucket bucket, Duration callTimeout) {
    this.callTimeout = callTimeout;
    this.bucket = bucket;
    this.prefix = bucket.prefix().replaceFirst("/*$", bucket.prefix().isEmpty() ? "" : "/");
  }

  /** Creates the client lazily: most nodes never need it, and the SDK takes memory. */
  private synchronized S3Client client() {
    if (client == null) {
      var retries =
          AwsRetryStrategy.standardRetryStrategy().toBuilder().maxAttempts(ATTEMPTS).build();
      S3ClientBuilder builder =
          S3Client.builder()
              .region(Region.of(bucket.region()))
              .httpClientBuilder(httpClient())
              // Parts have our own checksums, and non-Amazon stores reject the SDK's.
              .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
              .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
              .overrideConfiguration(
                  settings -> settings.retryStrategy(retries).apiCallTimeout(callTimeout));
      bucket
          .endpoint()
          .ifPresent(endpoint -> builder.endpointOverride(endpoint).forcePathStyle(true));
      client = builder.build();
    }
    return client;
  }

  private Apache5HttpClient.Builder httpClient() {
    Apache5HttpClient.Builder http = Apache5HttpClient.builder();
    bucket.ca().ifPresent(ca -> http.tlsTrustManagersProvider(() -> trusting(ca)));
    return http;
  }

  private static TrustManager[] trusting(Path ca) {
    try (InputStream pem = Files.newInputStream(ca)) {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        trusted.setCertificateEntry("ca-" + trusted.size(), one);
      }
      TrustManagerFactory managers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      managers.init(trusted);
      return managers.getTrustManagers();
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("backup.s3.ca: " + ca + " can't be used: " + e, e);
    }
  }

  /** Makes an S3 call, and wraps the SDK's exceptions in an {@link IOException}. */
  private <T> T call(String key, Function<S3Client, T> call) throws IOException {
    try {
      return call.apply(client());
    } catch (S3Exception e) {
      String reason =
          e.awsErrorDetails() == null ? e.getMessage() : e.awsErrorDetails().errorMessage();
      IOException failure =
          e.statusCode() == 404
              ? new NoSuchFileException("s3://" + bucket.name() + "/" + key, null, reason)
              : new IOException("s3://" + bucket.name() + "/" + key + ": " + reason);
      failure.initCause(e);
      throw failure;
    } catch (SdkException e) {
      throw new IOException("s3://" + bucket.name() + ": " + e.getMessage(), e);
    }
  }

  @Override
  public List<String> directories() throws IOException {
    return call(
        prefix,
        s3 ->
            s3
                .listObjectsV2Paginator(
                    page -> page.bucket(bucket.name()).prefix(prefix).delimiter("/"))
                .commonPrefixes()
                .stream()
                .map(CommonPrefix::prefix)
                .map(name -> name.substring(prefix.length(), name.length() - 1))
                .toList());
  }

  @Override
  public List<String> list(String directory) throws IOException {
    String home = prefix + directory + "/";
    return call(
        home,
        s3 ->
            s3
                .listObjectsV2Paginator(page -> page.bucket(bucket.name()).prefix(home))
                .contents()
                .stream()
                .map(S3Object::key)
                .map(key -> key.substring(home.length()))
                .toList());
  }

  @Override
  public List<String> list(String directory, String after, int limit) throws IOException {
    String home = prefix + directory + "/";
    Consumer<ListObjectsV2Request.Builder> request =
        page ->
            page.bucket(bucket.name())
                .prefix(home)
                .startAfter(home + after)
                .maxKeys(Math.min(limit, MAX_KEYS));
    return call(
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
    return call(
        key, s3 -> s3.headObject(head -> head.bucket(bucket.name()).key(key)).contentLength());
  }

  @Override
  public NewFile create(String directory, String name) {
    return new Upload(prefix + directory + "/" + name);
  }

  @Override
  public SeekableByteChannel open(String directory, String name) throws IOException {
    return new Download(prefix + directory + "/" + name, size(directory, name));
  }

  @Override
  public void delete(String directory, String name) throws IOException {
    delete(prefix + directory + "/" + name);
  }

  private void delete(String key) throws IOException {
    var unused = call(key, s3 -> s3.deleteObject(d -> d.bucket(bucket.name()).key(key)));
  }

  @Override
  public void deleteDirectory(String directory) throws IOException {
    String home = prefix + directory + "/";
    for (String name : list(directory)) {
      delete(home + name);
    }
    List<MultipartUpload> abandoned =
        call(
            home,
            s3 -> s3.listMultipartUploads(l -> l.bucket(bucket.name()).prefix(home)).uploads());
    for (MultipartUpload upload : abandoned) {
      abort(upload.key(), upload.uploadId());
    }
  }

  private void abort(String key, String uploadId) throws IOException {
    var unused =
        call(
            key,
            s3 ->
                s3.abortMultipartUpload(a -> a.bucket(bucket.name()).key(key).uploadId(uploadId)));
  }

  @Override
  public ErrorCode codeOf(IOException failure) {
    if (failure.getCause() instanceof S3Exception answer) {
      if (answer.awsErrorDetails() != null
          && "NoSuchBucket".equals(answer.awsErrorDetails().errorCode())) {
        return ErrorCode.BACKUP_STORE_NOT_FOUND;
      }
      return switch (answer.statusCode()) {
        case 401, 403 -> ErrorCode.BACKUP_STORE_DENIED;
        case NO_SPACE -> ErrorCode.BACKUP_STORE_FULL;
        default -> ErrorCode.BACKUP_STORE_FAILED;
      };
    }
    return ErrorCode.BACKUP_STORE_FAILED;
  }

  @Override
  public String toString() {
    return "s3://" + bucket.name() + "/" + prefix;
  }

  /** An upload that buffers one part; a small object is sent in one request on commit. */
  private final class Upload extends NewFile {
    private final String key;
    private final ByteWriter part = new ByteWriter(1 << 16);
    private final List<CompletedPart> parts = new ArrayList<>();
    private @Nullable String uploadId;

    Upload(String key) {
      this.key = key;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      part.raw(bytes, offset, length);
      if (part.size() >= PART_BYTES) {
        send();
      }
    }

    private RequestBody body() {
      byte[] bytes = part.array();
      int length = part.size();
      return RequestBody.fromContentProvider(
          () -> new ByteArrayInputStream(bytes, 0, length), length, "application/octet-stream");
    }

    private void send() throws IOException {
      if (uploadId == null) {
        uploadId =
            call(
                key,
                s3 -> s3.createMultipartUpload(c -> c.bucket(bucket.name()).key(key)).uploadId());
      }
      String id = uploadId;
      int number = parts.size() + 1;
      String tag =
          call(
              key,
              s3 ->
                  s3.uploadPart(
                          u -> u.bucket(bucket.name()).key(key).uploadId(id).partNumber(number),
                          body())
                      .eTag());
      parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
      part.clear();
    }

    @Override
    public void commit() throws IOException {
      if (uploadId == null) {
        var unused = call(key, s3 -> s3.putObject(p -> p.bucket(bucket.name()).key(key), body()));
        return;
      }
      if (part.size() > 0) {
        send();
      }
      String id = uploadId;
      var unused =
          call(
              key,
              s3 ->
                  s3.completeMultipartUpload(
                      c ->
                          c.bucket(bucket.name())
                              .key(key)
                              .uploadId(id)
                              .multipartUpload(m -> m.parts(parts))));
      uploadId = null;
    }

    @Override
    public void close() throws IOException {
      if (uploadId != null) {
        abort(key, uploadId);
        uploadId = null;
      }
    }
  }

  /** A download that buffers one byte range of the object. */
  private final class Download implements SeekableByteChannel {
    private final String key;
    private final long size;
    private byte[] piece = new byte[0];
    private long pieceStart;
    private long position;
    private boolean isOpen = true;

    Download(String key, long size) {
      this.key = key;
      this.size = size;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      if (position >= size) {
        return -1;
      }
      if (position < pieceStart || position >= pieceStart + piece.length) {
        fetch();
      }
      int from = (int) (position - pieceStart);
      int length = Math.min(target.remaining(), piece.length - from);
      target.put(piece, from, length);
      position += length;
      return length;
    }

    private void fetch() throws IOException {
      String range = "bytes=%s-%s".formatted(position, Math.min(size, position + READ_BYTES) - 1);
      Consumer<GetObjectRequest.Builder> request =
          g -> g.bucket(bucket.name()).key(key).range(range);
      piece = call(key, s3 -> s3.getObjectAsBytes(request).asByteArrayUnsafe());
      pieceStart = position;
      if (piece.length == 0) {
        throw new IOException("s3://" + bucket.name() + "/" + key + " ends too early");
      }
    }

    @Override
    public long position() {
      return position;
    }

    @Override
    public SeekableByteChannel position(long next) {
      position = next;
      return this;
    }

    @Override
    public long size() {
      return size;
    }

    @Override
    public boolean isOpen() {
      return isOpen;
    }

    @Override
    public void close() {
      isOpen = false;
    }

    @Override
    public int write(ByteBuffer source) {
      throw new NonWritableChannelException();
    }

    @Override
    public SeekableByteChannel truncate(long length) {
      throw new NonWritableChannelException();
    }
  }
}
