package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Markdown text of a page, or of one of its sections. */
record ManualPage(String text) {
  private static final String LOCAL_URL = "http://127.0.0.1:8080";
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^```(\\w*)\\n(.*?)^```$");
  private static final Pattern SAVED_FILE =
      Pattern.compile("(?ms)[Ss]ave this file as `([^`]+)`.*?^```\\w*\\n(.*?)^```$");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
  private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");

  /** Reads a page by its path in the repository. */
  static ManualPage read(String path) throws IOException {
    return new ManualPage(Files.readString(Manual.file(path)));
  }

  ManualPage section(String heading) {
    int start = text.indexOf("\n## " + heading + "\n");
    assertThat(start).as("the position of the section " + heading).isNotNegative();
    int end = text.indexOf("\n## ", start + 1);
    return new ManualPage(text.substring(start, end < 0 ? text.length() : end));
  }

  /** Returns the page with a test cluster's URL in place of the default URL of a local cluster. */
  ManualPage withUrl(URI url) {
    assertThat(text).contains(LOCAL_URL);
    return new ManualPage(text.replace(LOCAL_URL, url.toString()));
  }

  /** Returns the lines of all code blocks in one language. */
  List<String> code(String language) {
    return CODE_BLOCK
        .matcher(text)
        .results()
        .filter(block -> block.group(1).equals(language))
        .flatMap(block -> block.group(2).lines())
        .toList();
  }

  /** Returns a map from file name to content for the example files of this page. */
  Map<String, String> files() {
    return SAVED_FILE
        .matcher(text)
        .results()
        .collect(Collectors.toMap(file -> file.group(1), file -> file.group(2)));
  }

  /** Returns the targets of the links and images. */
  List<String> links() {
    return LINK.matcher(prose()).results().map(link -> link.group(1)).toList();
  }

  /** Returns the anchors that GitHub derives from the headings. */
  List<String> anchors() {
    return headings().map(ManualPage::anchor).toList();
  }

  /** Returns the heading that has an anchor. */
  String heading(String anchor) {
    return headings()
        .filter(heading -> anchor(heading).equals(anchor))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no heading has the anchor " + anchor));
  }

  static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\d _-]", "").replace(' ', '-');
  }

  private Stream<String> headings() {
    return HEADING.matcher(prose()).results().map(heading -> heading.group(1));
  }

  private String prose() {
    return CODE_BLOCK.matcher(text).replaceAll("");
  }
}
