package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.JavaProgram;
import io.quorate.system.harness.SharedCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The library is installed as docs/using/JAVA.md says, and works in its users' Maven projects. */
@Order(18)
@ExtendWith(SharedCluster.class)
@SlowTest
@Tag(Suite.MANUAL)
final class ConsumerProjectIT {
  private static final String PAGE = "docs/using/JAVA.md";
  private static final String SECTION = "A first program";

  /** The application has its own versions of the libraries that direct access uses. */
  private static final String SPRING_BOOT =
      """
      <parent>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter-parent</artifactId>
        <version>%s</version>
      </parent>
      <dependencies>
        <dependency>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-starter-webflux</artifactId>
        </dependency>
        <dependency>
          <groupId>com.google.protobuf</groupId>
          <artifactId>protobuf-java</artifactId>
          <version>4.31.1</version>
        </dependency>
      """;

  private static DevCluster cluster;
  private static DevCluster withTls;
  private static InstalledLibraries installed;
  private static String apiKey;

  @BeforeAll
  static void installTheLibrary(DevCluster shared) throws Exception {
    cluster = shared;
    installed = InstalledLibraries.asIn(PAGE, cluster);
    Runbook reader = reader();
    apiKey = reader.command("quorate api-key create hello --user admin");

    var options =
        new DevCluster.Options(1, 1, Map.of("QUORATE_GATEWAY_DIRECT_ACCESS", "true"), true);
    withTls = DevCluster.start("consumer-tls", options.forBusyMachine());
    reader.command("quorate certs issue client shop --dir '" + certificates() + "'");
  }

  @AfterAll
  static void stop() {
    if (withTls != null) {
      withTls.close();
    }
  }

  @Test
  void aPlainProjectGetsFewJarsInTheTestedVersions() throws Exception {
    Runbook reader = project("<dependencies>");

    assertProgramsRun(reader);

    assertThat(libraries(reader))
        .hasSize(6)
        .filteredOn(jar -> !jar.startsWith("quorate-client-"))
        .isSubsetOf(jars(System.getProperty("java.class.path")));
  }

  @ParameterizedTest
  @CsvSource({"3.1.12, 4.1", "3.4.5, 4.1", "4.0.0, 4.2", "4.2.1, 4.2"})
  void programsRunUnderSpringBoot(String version, String netty) throws Exception {
    Runbook reader = project(SPRING_BOOT.formatted(version));

    assertProgramsRun(reader);

    assertThat(libraries(reader)).anyMatch(jar -> jar.startsWith("netty-common-" + netty));
    assertThat(runDirect(reader, withTls, "missing"))
        .contains("WARN", "direct access can't start", "direct calls: 0 of 6");
  }

  @Test
  void theJarHasNothingUnderAnotherLibrarysName() throws IOException {
    Path file =
        installed.repository().resolve("io/quorate/quorate-client/0.8.0/quorate-client-0.8.0.jar");
    try (JarFile jar = new JarFile(file.toFile())) {
      assertThat(jar.stream().filter(entry -> !entry.isDirectory()).map(JarEntry::getName))
          .filteredOn(name -> !name.contains("quorate") && !name.startsWith("META-INF/maven/"))
          .containsOnly("META-INF/MANIFEST.MF", "META-INF/LICENSE", "META-INF/NOTICE");
      assertThat(jar.getManifest().getMainAttributes().getValue("Class-Path")).isNull();
    }
  }

  private static void assertProgramsRun(Runbook reader) throws Exception {
    assertThat(reader.run(SECTION)).contains("Hello from Java");
    assertThat(runDirect(reader, cluster, "")).contains("direct calls: 6 of 6");
    assertThat(runDirect(reader, withTls, "shop")).contains("direct calls: 6 of 6");
  }

  /** Runs the direct program, with the named client certificate unless the name is empty. */
  private static String runDirect(Runbook reader, DevCluster target, String certificate)
      throws Exception {
    Path program =
        Path.of(ConsumerProjectIT.class.getResource("/consumer/DirectProgram.java").toURI());
    CertificateAuthority authority = new CertificateAuthority(certificates());
    List<String> arguments = new ArrayList<>(List.of(target.url().toString(), target.password()));
    if (!certificate.isEmpty()) {
      arguments.add(authority.certificate(certificate).toString());
      arguments.add(authority.privateKey(certificate).toString());
      arguments.add(authority.certificateFile().toString());
    }
    String classPath =
        Stream.of(libraries(reader))
            .map(jar -> reader.directory() + "/target/dependency/" + jar)
            .collect(Collectors.joining(":"));
    return JavaProgram.compile("DirectProgram", Files.readString(program), classPath)
        .run(Await.PATIENCE, arguments.toArray(String[]::new))
        .orFail()
        .out();
  }

  private static Path certificates() {
    return withTls.data().resolve("certs");
  }

  /** Writes the guide's project, with this text in the place of {@code <dependencies>}. */
  private static Runbook project(String dependencies) throws Exception {
    ManualPage page = ManualPage.read(PAGE).section(SECTION).withUrl(cluster.url());
    Runbook reader = reader();
    String pom = String.join("\n", page.code("xml")).replace("<dependencies>", dependencies);
    Files.writeString(reader.directory().resolve("pom.xml"), pom);
    Files.write(reader.directory().resolve("Hello.java"), page.code("java"));
    Files.writeString(reader.directory().resolve("shop.key"), apiKey);
    return reader;
  }

  private static Runbook reader() throws Exception {
    return installed.reader();
  }

  private static String[] libraries(Runbook reader) {
    return reader.directory().resolve("target/dependency").toFile().list();
  }

  private static Set<String> jars(String classPath) {
    return Stream.of(classPath.strip().split(":"))
        .map(path -> path.substring(path.lastIndexOf('/') + 1))
        .collect(Collectors.toSet());
  }
}
