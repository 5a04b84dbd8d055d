package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.JavaProgram;
import io.quorate.system.harness.SharedCluster;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Another Maven project that depends on the Java client gets the dependencies that were tested with
 * it, and works. Maven sees a local repository that holds this build's artifacts as they are
 * published, and links to all others.
 */
@Order(18)
@ExtendWith(SharedCluster.class)
final class ConsumerProjectIT {
  private static final String VERSION = "0.1.0-SNAPSHOT";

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

    String classPath = resolve(repository);

    assertThat(jars(classPath))
        .contains("quorate-client-" + VERSION + ".jar", "quorate-proto-" + VERSION + ".jar")
        .filteredOn(jar -> !jar.startsWith("quorate-"))
        .isNotEmpty()
        .isSubsetOf(jars(System.getProperty("java.class.path")));
    String printed =
        JavaProgram.compile("Consumer", resource("consumer/Consumer.java.txt"), classPath)
            .run(Duration.ofMinutes(2), cluster.url().toString(), cluster.password())
            .orFail()
            .out();
    assertThat(printed.lines()).containsExactly("value");
  }

  private String resolve(Path repository) throws Exception {
    Path pom = Files.writeString(directory.resolve("pom.xml"), resource("consumer/pom.xml"));
    Path classPath = directory.resolve("class.path");
    Command.run(
            List.of(
                maven(),
                "-B",
                "-q",
                "-f",
                pom.toString(),
                "-Dquorate.version=" + VERSION,
                "-Dmaven.repo.local=" + repository,
                "-Dmdep.outputFile=" + classPath,
                "dependency:build-classpath"),
            Map.of(),
            Duration.ofMinutes(5))
        .orFail();
    return Files.readString(classPath);
  }

  /** The Maven that runs this build, which need not be on the PATH. */
  private static String maven() {
    String home = System.getProperty("maven.home");
    return home == null ? "mvn" : Path.of(home, "bin", "mvn").toString();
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

  private static String resource(String name) throws IOException {
    try (InputStream in = ConsumerProjectIT.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
