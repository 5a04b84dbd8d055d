package io.quorate.system.acceptance.manual;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.Command;
import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** An S3 server (SeaweedFS) on loopback, with one bucket. It needs the program {@code weed}. */
final class SeaweedFs implements AutoCloseable {
  private static final String BUCKET = "backups";
  private static final String ACCESS_KEY = "quorate-test";
  private static final String SECRET_KEY = "quorate-test-secret";

  private final int s3Port = ReservedPort.next();
  private final BackgroundCommand server;

  SeaweedFs(Path directory) throws IOException {
    Path identities =
        Files.writeString(
            directory.resolve("s3.json"),
            """
            {"identities": [{"name": "quorate", "actions": ["Admin", "Read", "Write", "List"],
              "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
            """
                .formatted(ACCESS_KEY, SECRET_KEY));
    List<String> command =
        new ArrayList<>(
            List.of(
                "weed",
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=32",
                "-volume.preStopSeconds=0",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=" + identities,
                "-s3.localSocket=s3.sock",
                "-s3.port=" + s3Port,
                "-s3.port.grpc=" + ReservedPort.next(),
                "-s3.port.iceberg=0"));
    for (String part : List.of("master", "volume", "filer")) {
      command.add("-%s.port=%s".formatted(part, ReservedPort.next()));
      command.add("-%s.port.grpc=%s".formatted(part, ReservedPort.next()));
    }
    server = BackgroundCommand.start(directory, Map.of(), command);
  }

  /** Waits until the bucket exists and takes an object. It needs the program {@code curl}. */
  void createBucket() throws InterruptedException {
    Await.untilTrue("SeaweedFS creates a bucket", () -> put(BUCKET, ""));
    Await.untilTrue("SeaweedFS stores an object", () -> put(BUCKET + "/ready", "yes"));
  }

  private boolean put(String path, String content) throws IOException, InterruptedException {
    List<String> curl =
        List.of(
            "curl",
            "-sf",
            "--noproxy",
            "*",
            "-XPUT",
            "--aws-sigv4",
            "aws:amz:us-east-1:s3",
            "--user",
            ACCESS_KEY + ":" + SECRET_KEY,
            "-Hx-amz-content-sha256: UNSIGNED-PAYLOAD",
            "-HContent-Type: application/octet-stream",
            "--data-binary",
            content,
            endpoint() + "/" + path);
    return Command.run(curl, Map.of(), Duration.ofMinutes(1)).exitCode() == 0;
  }

  private String endpoint() {
    return "http://127.0.0.1:" + s3Port;
  }

  /** The environment of nodes that use the bucket as their backup store. */
  Map<String, String> environment() {
    return Map.of(
        "AWS_ACCESS_KEY_ID",
        ACCESS_KEY,
        "AWS_SECRET_ACCESS_KEY",
        SECRET_KEY,
        "AWS_EC2_METADATA_DISABLED",
        "true",
        "QUORATE_BACKUP_DIRECTORY",
        "",
        "QUORATE_BACKUP_S3_BUCKET",
        BUCKET,
        "QUORATE_BACKUP_S3_PREFIX",
        "prod",
        "QUORATE_BACKUP_S3_ENDPOINT",
        endpoint());
  }

  @Override
  public void close() {
    server.process().destroyForcibly(); // A graceful stop takes half a minute.
    server.close();
  }
}
