package io.quorate.storage.background.backup.files;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.tls.TlsFiles;
import io.quorate.storage.node.TestCertificates;
import io.quorate.storage.platform.config.BackupConfig.Addressing;
import io.quorate.storage.platform.config.BackupConfig.S3Bucket;
import io.quorate.storage.platform.file.NewFile;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.vertx.core.Vertx;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;

class S3FilesTest {
  private static final TlsFiles STORE = new TestCertificates("n1").files();

  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  @Timeout(value = 40, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @SlowTest
  @Tag(Suite.BACKUP)
  void anUploadToAStoreThatStopsReadingTimesOut(String scheme) throws Exception {
    S3Server.setCredentials("");
    try (ServerSocket store =
        sockets(scheme).createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<Socket> stalled =
          CompletableFuture.supplyAsync(() -> stall(store), Thread.ofPlatform().daemon()::start);
      URI endpoint = URI.create(scheme + "://127.0.0.1:" + store.getLocalPort());
      S3Bucket bucket =
          new S3Bucket(
              "backups", "", "us-east-1", Optional.of(endpoint), STORE.ca(), Addressing.AUTO);
      try (NewFile file =
          new S3Files(bucket, Duration.ofMinutes(1), Duration.ofSeconds(5))
              .create("backup", "part")) {
        // More than the sockets buffer, and less than a part.
        file.write(new byte[15 << 20]);
        assertThatThrownBy(file::commit)
            .isInstanceOf(IOException.class)
            .hasCauseInstanceOf(ApiCallTimeoutException.class);
      }
      stalled.join().close();
    }
  }

  private static ServerSocketFactory sockets(String scheme) throws Exception {
    if (scheme.equals("http")) {
      return ServerSocketFactory.getDefault();
    }
    PemKeyCertOptions pem =
        new PemKeyCertOptions()
            .setCertPath(STORE.certificate().toString())
            .setKeyPath(STORE.privateKey().toString());
    SSLContext tls = SSLContext.getInstance("TLS");
    Vertx vertx = Vertx.vertx();
    try {
      tls.init(pem.getKeyManagerFactory(vertx).getKeyManagers(), null, null);
    } finally {
      vertx.close().await();
    }
    return tls.getServerSocketFactory();
  }

  /** Accepts a connection, lets the client send its body, and reads nothing. */
  private static Socket stall(ServerSocket store) {
    try {
      Socket client = store.accept();
      client
          .getOutputStream()
          .write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      return client;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
