package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The application of docs/using/SPRING.md is built, tested and run as that guide says. */
@Order(18)
@ExtendWith(SharedCluster.class)
@SlowTest
@Tag(Suite.MANUAL)
final class SpringGuideIT {
  private static final String PAGE = "docs/using/SPRING.md";
  private static final String SPRING_CLOUD =
      """
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-context</artifactId>
        <version>%s</version>
      </dependency>
      </dependencies>
      """;

  private static InstalledLibraries installed;
  private static String apiKey;

  @BeforeAll
  static void installTheLibrary(DevCluster cluster) throws Exception {
    installed = InstalledLibraries.asIn(PAGE, cluster);
    apiKey = installed.reader().command("quorate api-key create spring --user admin");
  }

  /** The library's own tests cover Spring Cloud under Spring Boot 3. */
  @ParameterizedTest
  @CsvSource({"4.2.1, 5.1.1", "3.4.13,"})
  void theApplicationPassesItsTestAndFollowsAChange(String boot, String cloud) throws Exception {
    Runbook reader = project(boot, cloud);
    List<BackgroundCommand> started = new ArrayList<>();
    reader.instead(
        " &$",
        command -> {
          BackgroundCommand shop =
              reader.start(command.replace("port=8000", "port=0 --server.address=127.0.0.1"));
          started.add(shop);
          shop.awaitOutput("Started Shop");
          String port = shop.output().replaceFirst("(?s).*started on port (\\d+).*", "$1");
          reader.replace(":8000/", () -> ":" + port + "/");
        });
    reader.instead("^curl ", command -> reader.await(command, command.split("# prints ", 2)[1]));
    reader.checkPrints();
    try {
      reader.run("Test it", "Run it");
      started.get(0).awaitOutput("changed: [greeting]");
      assertThat(started.get(0).output()).contains("v" + boot).doesNotContain(apiKey.strip());
    } finally {
      started.forEach(BackgroundCommand::close);
    }

    try (JarFile jar = new JarFile(reader.directory().resolve("target/shop-1.jar").toFile())) {
      assertThat(jar.stream().map(JarEntry::getName))
          .filteredOn(name -> name.matches(".*(quorate|vertx|netty|protobuf|junit).*"))
          .map(name -> name.replaceAll(".*/|-\\d.*", ""))
          .containsOnly("quorate-client", "quorate-spring-boot");
    }
  }

  private static Runbook project(String boot, String cloud) throws Exception {
    Runbook reader = installed.reader();
    for (var saved : ManualPage.read(PAGE).withUrl(installed.cluster().url()).files().entrySet()) {
      String text = saved.getValue().replace("<version>4.2.1<", "<version>" + boot + "<");
      Path file = reader.directory().resolve(saved.getKey());
      Files.createDirectories(file.getParent());
      Files.writeString(
          file,
          cloud == null ? text : text.replace("</dependencies>", SPRING_CLOUD.formatted(cloud)));
    }
    Files.writeString(reader.directory().resolve("shop.key"), apiKey);
    // These JVMs end before the optimizing compiler has paid for itself.
    reader.command("JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1");
    return reader;
  }
}
