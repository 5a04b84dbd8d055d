package io.quorate.storage.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.config.BackupConfig.S3Bucket;
import io.quorate.storage.file.NewFile;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;

class S3FilesTest {
  @Test
  @Timeout(value = 40, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void anUploadToAStoreThatStopsReadingTimesOut() throws Exception {
    S3Server.setCredentials("");
    try (ServerSocket store = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<Socket> stalled = CompletableFuture.supplyAsync(() -> stall(store));
      URI endpoint = URI.create("http://127.0.0.1:" + store.getLocalPort());
      S3Bucket bucket =
          new S3Bucket("backups", "", "us-east-1", Optional.of(endpoint), Optional.empty());
      try (NewFile file = new S3Files(bucket, Duration.ofSeconds(5)).create("backup", "part")) {
        // More than the sockets buffer, and less than a part.
        file.write(new byte[15 << 20]);
        assertThatThrownBy(file::commit)
            .isInstanceOf(IOException.class)
            .hasCauseInstanceOf(ApiCallTimeoutException.class);
      }
      if (stalled.isDone()) {
        stalled.join().close();
      }
    }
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
