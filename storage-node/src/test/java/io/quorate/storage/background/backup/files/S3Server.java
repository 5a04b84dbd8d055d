package io.quorate.storage.background.backup.files;

import io.quorate.storage.platform.config.BackupConfig.Addressing;
import io.quorate.storage.platform.config.BackupConfig.S3Bucket;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An S3 server (S3Proxy) in a process of its own, which keeps its objects as files. */
public final class S3Server implements AutoCloseable {
  private static final Pattern STARTED =
      Pattern.compile("Started .*ServerConnector.*\\{127\\.0\\.0\\.1:(\\d+)}");
  private static final String IDENTITY = "quorate-test";
  private static final String CREDENTIAL = "quorate-test-secret";

  private final Path directory;
  private Process process;
  private int port;

  /**
   * Starts it with one bucket.
   *
   * @param directory where its files are; objects are in {@link #objects}
   */
  public S3Server(Path directory) {
    this.directory = directory;
    try {
      Files.createDirectories(objects());
      start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void start() throws IOException {
    Path config =
        Files.write(
            directory.resolve("s3proxy.conf"),
            List.of(
                "s3proxy.endpoint=http://127.0.0.1:" + port,
                "s3proxy.authorization=aws-v2-or-v4",
                "s3proxy.identity=" + IDENTITY,
                "s3proxy.credential=" + CREDENTIAL,
                "jclouds.provider=filesystem-nio2",
                "jclouds.filesystem.basedir=" + objects().getParent()));
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-jar",
                System.getProperty("s3proxy.jar"),
                "--properties",
                config.toString())
            .redirectErrorStream(true)
            .start();
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      Matcher started = STARTED.matcher(line);
      if (started.find()) {
        port = Integer.parseInt(started.group(1));
        Thread rest = new Thread(() -> output.lines().forEach(_ -> {}), "s3-server-output");
        rest.setDaemon(true);
        rest.start();
        return;
      }
    }
    throw new IOException("the S3 server ended with " + process.exitValue());
  }

  /** Ends it as a power loss would, and starts it again on the same port. */
  public void killAndRestart() throws IOException, InterruptedException {
    process.destroyForcibly().waitFor();
    start();
  }

  /** Where the bucket's objects are, as files with their names. */
  public Path objects() {
    return directory.resolve("buckets").resolve("backups");
  }

  public S3Bucket bucket(String prefix) {
    return new S3Bucket(
        "backups", prefix, "us-east-1", Optional.of(endpoint()), Optional.empty(), Addressing.AUTO);
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + port);
  }

  /** The credentials, as AWS clients look for them. */
  public static Map<String, String> environment() {
    return Map.of(
        "AWS_ACCESS_KEY_ID", IDENTITY,
        "AWS_SECRET_ACCESS_KEY", CREDENTIAL,
        "AWS_EC2_METADATA_DISABLED", "true");
  }

  /** The same for clients in this JVM. */
  public static void setCredentials(String secret) {
    System.setProperty("aws.accessKeyId", IDENTITY);
    System.setProperty("aws.secretAccessKey", secret.isEmpty() ? CREDENTIAL : secret);
    System.setProperty("aws.disableEc2Metadata", "true");
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
