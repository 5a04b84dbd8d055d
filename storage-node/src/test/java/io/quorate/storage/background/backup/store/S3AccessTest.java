package io.quorate.storage.background.backup.store;

import static io.quorate.storage.background.backup.files.FakeS3.xml;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.storage.background.backup.files.FakeS3;
import io.quorate.storage.background.backup.files.S3Files;
import io.quorate.storage.background.backup.files.S3Server;
import io.quorate.storage.platform.config.BackupConfig.Addressing;
import io.quorate.storage.platform.config.BackupConfig.S3Bucket;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * How a node finds its bucket and its credentials. The SDK reads them from the environment, so each
 * test runs a process, which can resolve only the names in a hosts file of its own.
 */
@SlowTest
@Tag(Suite.BASE)
class S3AccessTest {
  private static final String ROLE = "arn:aws:iam::123456789012:role/backups";

  private final List<Map<String, String>> stsRequests = new CopyOnWriteArrayList<>();
  private FakeS3 s3;
  private HttpServer sts;

  @TempDir Path home;

  /** Lists a directory of the store at an endpoint, with an addressing style. */
  public static void main(String[] arguments) throws IOException {
    Optional<URI> endpoint = Optional.of(URI.create(arguments[0]));
    Addressing addressing = Addressing.valueOf(arguments[1]);
    S3Bucket bucket =
        new S3Bucket("backups", "", "eu-west-1", endpoint, Optional.empty(), addressing);
    System.out.println(new S3Files(bucket).list("backup", "", 1));
  }

  @BeforeEach
  void start() throws IOException {
    s3 = new FakeS3();
    sts = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    sts.createContext("/", this::issueCredentials);
    sts.start();
  }

  @AfterEach
  void stop() {
    s3.close();
    sts.stop(0);
  }

  private void issueCredentials(HttpExchange call) throws IOException {
    Map<String, String> request =
        FakeS3.form(new String(call.getRequestBody().readAllBytes(), UTF_8));
    stsRequests.add(request);
    String credentials =
        xml("AccessKeyId", "TEMPORARY")
            + xml("SecretAccessKey", "secret")
            + xml("SessionToken", "session")
            + xml("Expiration", Instant.now().plusSeconds(3_600));
    String user = xml("Arn", "arn:aws:sts::123456789012:assumed-role/backups/node");
    String result = xml("Credentials", credentials) + xml("AssumedRoleUser", user);
    String action = request.get("Action");
    FakeS3.reply(call, 200, xml(action + "Response", xml(action + "Result", result)));
  }

  private FakeS3.Request list(Addressing addressing, Map<String, String> environment)
      throws Exception {
    Path hosts = Files.writeString(home.resolve("hosts"), "127.0.0.1 s3.test backups.s3.test\n");
    Path output = home.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Duser.home=" + home,
                "-Djdk.net.hosts.file=" + hosts,
                "-cp",
                System.getProperty("java.class.path"),
                S3AccessTest.class.getName(),
                "http://s3.test:" + s3.port(),
                addressing.name())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    builder.environment().put("AWS_REGION", "eu-west-1");
    builder
        .environment()
        .put("AWS_ENDPOINT_URL_STS", "http://127.0.0.1:" + sts.getAddress().getPort());
    Process process = builder.start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
    return s3.requests.get(0);
  }

  @Test
  void aWebIdentityTokenIsExchangedForTheRolesCredentials() throws Exception {
    Path token = Files.writeString(home.resolve("token"), "service-account-token");

    FakeS3.Request request =
        list(
            Addressing.AUTO,
            Map.of("AWS_ROLE_ARN", ROLE, "AWS_WEB_IDENTITY_TOKEN_FILE", token.toString()));

    assertThat(stsRequests.get(0))
        .containsEntry("Action", "AssumeRoleWithWebIdentity")
        .containsEntry("RoleArn", ROLE)
        .containsEntry("WebIdentityToken", "service-account-token");
    assertThat(request.authorization()).contains("Credential=TEMPORARY/");
    assertThat(request.sessionToken()).isEqualTo("session");
  }

  @Test
  void aProfileAssumesItsRole() throws Exception {
    String profiles =
        """
        [profile machine]
        aws_access_key_id = PERMANENT
        aws_secret_access_key = secret
        [profile backups]
        role_arn = %s
        source_profile = machine
        """;
    Path config = Files.writeString(home.resolve("config"), profiles.replace("%s", ROLE));

    FakeS3.Request request =
        list(
            Addressing.AUTO,
            Map.of("AWS_CONFIG_FILE", config.toString(), "AWS_PROFILE", "backups"));

    assertThat(stsRequests.get(0))
        .containsEntry("Action", "AssumeRole")
        .containsEntry("RoleArn", ROLE);
    assertThat(request.authorization()).contains("Credential=TEMPORARY/");
    assertThat(request.path()).as("an endpoint's default is path style").isEqualTo("/backups");
  }

  @Test
  void virtualHostAddressingPutsTheBucketIntoTheHostName() throws Exception {
    FakeS3.Request request = list(Addressing.VIRTUAL_HOST, S3Server.environment());

    assertThat(request.host()).isEqualTo("backups.s3.test:" + s3.port());
    assertThat(request.path()).isEqualTo("/");
  }
}
