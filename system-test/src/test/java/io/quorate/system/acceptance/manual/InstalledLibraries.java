package io.quorate.system.acceptance.manual;

import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The libraries, installed as a guide says. Maven sees a local repository that holds only Quorate's
 * artifacts, and links to all others.
 */
record InstalledLibraries(String page, DevCluster cluster, Path repository) {
  /** Each guide gets an empty repository, so that its own command must install all that it uses. */
  static InstalledLibraries asIn(String page, DevCluster cluster) throws Exception {
    // Not JUnit's temporary directory, which warns of each link.
    Path repository =
        cluster.distribution().workDirectory("consumer-" + Path.of(page).getFileName());
    Distribution.deleteTree(repository);
    Files.createDirectories(repository.resolve("io"));
    link(localRepository(), repository, "io");
    link(localRepository().resolve("io"), repository.resolve("io"), "quorate");

    // A build in the checkout itself would change the classes of the running tests.
    InstalledLibraries installed = new InstalledLibraries(page, cluster, repository);
    Runbook reader = installed.reader();
    reader.command(
        "(cd '%s' && tar -c --exclude=target .mvn LICENSE pom.xml */pom.xml */*/pom.xml proto client) | tar -x"
            .formatted(cluster.distribution().root()));
    reader.run("Get the library");
    return installed;
  }

  /** Returns a reader of the guide in a new directory. */
  Runbook reader() throws Exception {
    Runbook reader = new Runbook(cluster, page);
    reader.command("MAVEN_OPTS='-XX:TieredStopAtLevel=1 -Dmaven.repo.local=" + repository + "'");
    // The Maven and the JDK that run this build need not be on the PATH.
    for (String property : List.of("maven.home", "java.home")) {
      String home = System.getProperty(property);
      if (home != null) {
        reader.command("PATH=\"" + home + "/bin:$PATH\"");
      }
    }
    return reader;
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
}
