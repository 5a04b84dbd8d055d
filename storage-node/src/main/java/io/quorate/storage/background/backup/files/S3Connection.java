package io.quorate.storage.background.backup.files;

import io.quorate.storage.platform.config.BackupConfig.S3Bucket;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.function.Function;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * The SDK's client for one bucket, with retries and deadlines. Sockets have no write timeout, so
 * only a deadline ends an upload to a store that has stopped reading. The JDK's HTTP client can't
 * enforce one: its close of a TLS connection waits for the blocked write. Thread-safe; blocks.
 */
final class S3Connection {
  /** With the SDK's backoff, these take about six seconds. Jobs wait out longer outages. */
  private static final int ATTEMPTS = 8;

  private final S3Bucket bucket;
  private final Duration attemptTimeout;
  private final Duration callTimeout;
  private @Nullable S3Client client;

  /**
   * Does not connect yet.
   *
   * @param attemptTimeout the deadline of one request, after which it is retried
   * @param callTimeout the deadline of a call with its retries
   */
  S3Connection(S3Bucket bucket, Duration attemptTimeout, Duration callTimeout) {
    this.bucket = bucket;
    this.attemptTimeout = attemptTimeout;
    this.callTimeout = callTimeout;
  }

  String bucket() {
    return bucket.name();
  }

  String url(String key) {
    return "s3://" + bucket.name() + "/" + key;
  }

  /**
   * Makes an S3 call, and wraps the SDK's exceptions in an {@link IOException}.
   *
   * @param key the object or prefix, for the error message
   */
  <T> T call(String key, Function<S3Client, T> call) throws IOException {
    try {
      return call.apply(client());
    } catch (S3Exception e) {
      String reason =
          e.awsErrorDetails() == null ? e.getMessage() : e.awsErrorDetails().errorMessage();
      IOException failure =
          e.statusCode() == 404
              ? new NoSuchFileException(url(key), null, reason)
              : new IOException(url(key) + ": " + reason);
      failure.initCause(e);
      throw failure;
    } catch (SdkException e) {
      throw new IOException("s3://" + bucket.name() + ": " + e.getMessage(), e);
    }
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
              .forcePathStyle(bucket.usesPathStyle())
              // Uploads carry Content-MD5. Some stores reject the SDK's checksums and its chunks.
              .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
              .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
              .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
              .overrideConfiguration(settings ->
                  settings
                      .retryStrategy(retries)
                      .apiCallAttemptTimeout(attemptTimeout)
                      .apiCallTimeout(callTimeout));
      bucket.endpoint().ifPresent(builder::endpointOverride);
      client = builder.build();
    }
    return client;
  }

  synchronized void close() {
    if (client != null) {
      client.close();
      client = null;
    }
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
}
