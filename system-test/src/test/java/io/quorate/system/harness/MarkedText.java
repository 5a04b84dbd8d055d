package io.quorate.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A part of a document that a program writes, between two marks that a person has put there. */
public record MarkedText(Path document, String name) {

  /** Replaces what stands between the marks. */
  public void replace(String text) throws IOException {
    String whole = Files.readString(document);
    String present = present(whole);
    int from = whole.indexOf(begin()) + begin().length();
    Files.writeString(
        document,
        whole.substring(0, from)
            + "\n"
            + text.strip()
            + "\n"
            + whole.substring(from + present.length()));
  }

  /** What stands between the marks. */
  public String present() throws IOException {
    return present(Files.readString(document)).strip();
  }

  private String begin() {
    return "<!-- " + name + ":begin -->";
  }

  private String present(String whole) throws IOException {
    String begin = begin();
    String end = "<!-- " + name + ":end -->";
    int from = whole.indexOf(begin);
    int to = whole.indexOf(end);
    if (from < 0 || to < from) {
      throw new IOException(document + " lacks the marks " + begin + " and " + end);
    }
    return whole.substring(from + begin.length(), to);
  }
}
