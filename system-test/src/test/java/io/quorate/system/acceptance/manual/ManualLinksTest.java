package io.quorate.system.acceptance.manual;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Distribution;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.Node;

/** No link in the manual, or from the product to the manual, leads to a missing file or heading. */
final class ManualLinksTest {
  private static final Path ROOT = Distribution.find().root();
  private static final Pattern MENTION =
      Pattern.compile("\\b(docs/([a-z]+/)?)?(?!DESIGN)[A-Z][A-Z-]+\\.md(#[\\w-]+)?");

  @Test
  void inTheRepository() throws IOException {
    assertThat(deadLinks(file -> true)).isEmpty();
  }

  /** Both packages install the manual in the layout of the repository, but only a part of it. */
  @ParameterizedTest
  @CsvSource({"deploy/package/archive.xml, doc", "deploy/pom.xml, /usr/share/doc/quorate"})
  void asInstalled(String descriptor, String directory) throws Exception {
    List<Path> installed = installedPaths(descriptor, directory);
    assertThat(installed).contains(Path.of("README.md"), Path.of("docs"));
    assertThat(deadLinks(file -> installed.stream().anyMatch(file::startsWith))).isEmpty();
  }

  /** Covers messages, help texts, the web UI, alerts, the chart and configuration files. */
  @Test
  void fromTheProduct() throws IOException {
    List<String> dead = new ArrayList<>();
    int mentions = 0;
    for (Path file : files(ROOT.toFile())) {
      if (file.toString().contains("/src/main/") || file.startsWith("deploy")) {
        Matcher mention = MENTION.matcher(Files.readString(ROOT.resolve(file), ISO_8859_1));
        for (; mention.find(); mentions++) {
          String link = mention.group();
          if (!exists(Path.of("README.md"), link, any -> true)
              && !exists(Path.of("cli/REFERENCE.md"), link, any -> true)) {
            dead.add(file + ": " + link);
          }
        }
      }
    }
    assertThat(mentions).isPositive();
    assertThat(dead).isEmpty();
  }

  @Test
  void eachPageIsAtMostTwoLinksFromTheReadme() throws IOException {
    Path index = Path.of("docs/README.md");
    assertThat(linkedFiles(Path.of("README.md"))).contains(index);

    List<Path> pages = files(ROOT.resolve("docs").toFile());
    pages.removeIf(file -> file.equals(index) || !file.toString().endsWith(".md"));
    assertThat(pages).isNotEmpty();
    assertThat(linkedFiles(index))
        .as("the links of %s", index)
        .containsAll(pages)
        .contains(Path.of("SECURITY.md"), Path.of("cli/REFERENCE.md"));
  }

  private static List<Path> linkedFiles(Path page) throws IOException {
    return ManualPage.read(page.toString()).links().stream()
        .map(link -> page.resolveSibling(link.split("#", 2)[0]).normalize())
        .toList();
  }

  private static List<String> deadLinks(Predicate<Path> isPresent) throws IOException {
    List<String> dead = new ArrayList<>();
    for (Path file : files(ROOT.toFile())) {
      if (file.toString().endsWith(".md") && isPresent.test(file)) {
        for (String link : ManualPage.read(file.toString()).links()) {
          if (!link.matches("(https?|mailto):.*") && !exists(file, link, isPresent)) {
            dead.add(file + ": " + link);
          }
        }
      }
    }
    return dead;
  }

  private static boolean exists(Path page, String link, Predicate<Path> isPresent)
      throws IOException {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
    return isPresent.test(target)
        && Files.exists(ROOT.resolve(target))
        && (parts.length == 1 || ManualPage.read(target.toString()).anchors().contains(parts[1]));
  }

  /** Returns what an assembly or jdeb descriptor puts into a directory, relative to it. */
  private static List<Path> installedPaths(String descriptor, String directory) throws Exception {
    XPath xpath = XPathFactory.newInstance().newXPath();
    Node xml =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(ROOT.resolve(descriptor).toFile());
    List<Path> installed = new ArrayList<>();
    for (Node entry : xpath.evaluateExpression("//fileSet | //data", xml, XPathNodes.class)) {
      Path target = Path.of(xpath.evaluate("outputDirectory | dst | mapper/prefix", entry));
      if (target.startsWith(directory)) {
        for (String name : xpath.evaluate("includes | paths", entry).strip().split("[,\\s]+", -1)) {
          String path = name.replace("${project.basedir}/../", "").replace("/**", "");
          installed.add(Path.of(directory).relativize(target.resolve(path)));
        }
      }
    }
    return installed;
  }

  /** Returns the source files below a directory, by their paths in the repository. */
  private static List<Path> files(File directory) {
    List<Path> files = new ArrayList<>();
    for (File file : directory.listFiles()) {
      Path path = ROOT.relativize(file.toPath());
      if (file.isFile()) {
        files.add(path);
      } else if (file.isDirectory() && !path.toString().matches("\\..*|data|([^/]+/){0,2}target")) {
        files.addAll(files(file));
      }
    }
    return files;
  }
}
