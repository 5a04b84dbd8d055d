package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.SharedCluster;
import io.quorate.testreport.SlowTest;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The first program of docs/JAVA.md works, and its Maven project gets the dependencies that the
 * client was tested with. Maven sees a local repository that holds this build's artifacts as they
 * are published, and links to all others.
 */
@Order(18)
@ExtendWith(SharedCluster.class)
@SlowTest(seconds = 35)
final class ConsumerProjectIT {
  private static final String VERSION = "0.5.0";
  private static final String PAGE = "docs/JAVA.md";
  private static final String SECTION = "A first program";

  private final DevCluster cluster;

  /** Not JUnit's, which warns of each link. */
  private final Path directory;

  ConsumerProjectIT(DevCluster cluster) throws IOException {
    this.cluster = cluster;
    this.directory = cluster.distribution().workDirectory("consumer");
    Distribution.deleteTree(directory);
    Files.createDirectories(directory);
  }

  @Test
  void getsTheTestedVersionsAndWorks() throws Exception {
    Path repository = Files.createDirectory(directory.resolve("repository"));
    Path downloaded = localRepository();
    link(downloaded, repository, "io");
    link(downloaded.resolve("io"), Files.createDirectory(repository.resolve("io")), "quorate");
    install("proto", repository);
    install("client", repository);

    ManualPage page = ManualPage.read(PAGE).section(SECTION).withUrl(cluster.url());
    Runbook reader = new Runbook(cluster, PAGE);
    Files.write(reader.directory().resolve("pom.xml"), page.code("xml"));
    Files.write(reader.directory().resolve("Hello.java"), page.code("java"));
    String apiKey = reader.command("quorate api-key create hello --user admin");
    Files.writeString(reader.directory().resolve("shop.key"), apiKey);
    reader.command("MAVEN_OPTS='-Dmaven.repo.local=" + repository + "'");
    // The Maven and the JDK that run this build need not be on the PATH.
    for (String property : List.of("maven.home", "java.home")) {
      String home = System.getProperty(property);
      if (home != null) {
        reader.command("PATH=\"" + home + "/bin:$PATH\"");
      }
    }

    assertThat(reader.run(SECTION)).contains("Hello from Java");

    assertThat(reader.directory().resolve("target/dependency").toFile().list())
        .contains("quorate-client-" + VERSION + ".jar", "quorate-proto-" + VERSION + ".jar")
        .noneMatch(jar -> jar.startsWith("quorate-proto-server"))
        .filteredOn(jar -> !jar.startsWith("quorate-"))
        .isNotEmpty()
        .isSubsetOf(jars(System.getProperty("java.class.path")));
  }

  /** As {@code mvn install} does. */
  private void install(String module, Path repository) throws IOException {
    Distribution distribution = cluster.distribution();
    Path build =
        distribution.root().resolve(module).resolve("target").resolve(distribution.build());
    Path jars = Path.of(distribution.environment().get("QUORATE_LIB"));
    String artifact = "quorate-" + module;
    String name = artifact + "-" + VERSION;
    Path installed = repository.resolve("io/quorate").resolve(artifact).resolve(VERSION);
    Files.createDirectories(installed);
    Files.copy(build.resolve(".flattened-pom.xml"), installed.resolve(name + ".pom"));
    Files.copy(jars.resolve(name + ".jar"), installed.resolve(name + ".jar"));
  }

  private static void link(Path from, Path to, String except) throws IOException {
    try (Stream<Path> entries = Files.list(from)) {
      for (Path entry : entries.filter(path -> !path.endsWith(except)).toList()) {
        Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
      }
    }
  }

  /** Where Maven keeps what this build runs with: io/vertx/vertx-core/VERSION/JAR is below it. */
  private static Path localRepository() throws URISyntaxException {
    Path jar = Path.of(Vertx.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    return jar.resolve("../../../../..").normalize();
  }

  private static Set<String> jars(String classPath) {
    return Stream.of(classPath.strip().split(":"))
        .map(path -> path.substring(path.lastIndexOf('/') + 1))
        .collect(Collectors.toSet());
  }
}
