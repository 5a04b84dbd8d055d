package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.error.ErrorCode;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.ManualSite;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The build of the manual's site, and the targets that it lists for the web UI's links. */
@SlowTest
@Tag(Suite.BASE)
final class SiteBuildIT {
  private static ManualSite site;

  @TempDir private Path checkout;

  @BeforeAll
  static void build() throws Exception {
    site = ManualSite.build();
  }

  @Test
  void eachFindingHasATarget() throws IOException {
    assertTargets("findings", List.copyOf(FindingCodes.all()));
  }

  @Test
  void eachErrorHasATarget() throws IOException {
    assertTargets("errors", Stream.of(ErrorCode.values()).map(ErrorCode::code).toList());
  }

  @Test
  void noPageHasInlineCodeOrLoadsFromAnotherHost() throws IOException {
    Pattern forbidden =
        Pattern.compile("<script>|<style|<[^>]* (style=|on[a-z]+=|src=\"(\\w+:)?//)|<link [^>]*//");
    try (Stream<Path> files = Files.walk(site.html())) {
      assertThat(files.filter(file -> file.toString().endsWith(".html")))
          .isNotEmpty()
          .allSatisfy(page ->
              assertThat(
                      forbidden.matcher(Files.readString(page)).results().map(MatchResult::group))
                  .isEmpty());
    }
  }

  @Test
  void aBrokenLinkFailsTheBuild() throws Exception {
    Command.Ended build = generate("[A page](GONE.md)");
    assertThat(build.exitCode()).isNotZero();
    assertThat(build.err()).contains("docs/README.md: broken link: GONE.md");
  }

  @Test
  void aBrokenAnchorFailsTheBuild() throws Exception {
    Command.Ended build = generate("[A section](../README.md#gone)");
    assertThat(build.exitCode()).isNotZero();
    String withoutColours = (build.out() + build.err()).replaceAll("\\e\\[[0-9;]*m", "");
    assertThat(withoutColours).contains("#gone");
  }

  @Test
  void anchorsAndListsAreAsOnGitHub() throws Exception {
    generate(
            """
            [Overview](../README.md)

            ## What's `kv_put --force`?

            ## Again

            ## Again

            1. First:

                   quorate status
            2. Second.
            """)
        .orFail();
    assertThat(checkout.resolve("work/html/index.html"))
        .content()
        .contains("id=\"whats-kv_put---force\"", "id=\"again\"", "id=\"again-1\"")
        .containsPattern("(?s)<li>\\s*<p>First:.*quorate status.*</li>\\s*<li>\\s*<p>Second");
  }

  private static void assertTargets(String kind, List<String> codes) throws IOException {
    JsonNode links = Json.parse(Files.readString(site.html().resolve("links.json"))).required(kind);
    assertThat(links.fieldNames()).toIterable().containsAll(codes);
    for (JsonNode link : links) {
      String[] parts = link.asText().split("#", -1);
      String page = Files.readString(site.html().resolve(parts[0]));
      assertThat(parts.length == 1 || page.contains(" id=\"" + parts[1] + "\""))
          .as("the target of %s", link)
          .isTrue();
    }
  }

  /** Builds the site of a small manual with this contents page. */
  private Command.Ended generate(String contents) throws IOException, InterruptedException {
    write("README.md", "# Overview\n");
    write("docs/README.md", "# Contents\n\n" + contents + "\n");
    write("docs/reference/ALERTS.md", "# Findings\n");
    write("docs/reference/ERRORS.md", "# Errors\n");
    write("admin-ui/src/main/resources/ui/icon.svg", "<svg/>");
    return Command.run(
        List.of(
            site.directory().resolve("venv/bin/python").toString(),
            Distribution.find().root().resolve("deploy/site/generate.py").toString(),
            checkout.toString(),
            checkout.resolve("work").toString()),
        Map.of(),
        Duration.ofMinutes(2));
  }

  private void write(String name, String content) throws IOException {
    Files.createDirectories(checkout.resolve(name).getParent());
    Files.writeString(checkout.resolve(name), content);
  }
}
