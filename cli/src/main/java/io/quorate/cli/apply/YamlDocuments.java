package io.quorate.cli.apply;

import java.util.List;
import org.yaml.snakeyaml.nodes.Node;

/** Parses YAML for other commands, with the error messages of {@code apply}. */
public final class YamlDocuments {
  private YamlDocuments() {}

  /** Returns the documents that are not empty, or fails with the file's name and a line. */
  public static List<Node> parse(String name, String text) {
    ApplyErrors errors = new ApplyErrors();
    List<Node> documents = new YamlFile(name, text, errors).documents();
    errors.requireNone();
    return documents;
  }
}
