package io.quorate.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Where the launcher and the jars of this build are.
 *
 * @param root of the checkout
 * @param build the directory below {@code target} that this build writes to: quick builds have one
 *     of their own
 */
public record Distribution(Path root, Path build) {
  /** A system property: the parent of all {@link #workDirectory}s. */
  public static final String WORK_DIRECTORIES = "clusters.directory";

  /** Of the build that the test classes come from. */
  public static Distribution find() {
    Path classes =
        Path.of(Distribution.class.getProtectionDomain().getCodeSource().getLocation().getPath());
    Path module = classes;
    while (!Files.exists(module.resolve("pom.xml"))) {
      module = module.getParent();
      if (module == null) {
        throw new IllegalStateException("the test classes are in no module: " + classes);
      }
    }
    Path build = module.resolve("target").relativize(classes.getParent());
    return new Distribution(module.getParent(), build);
  }

  /**
   * Another one, by the directory of its jars. Jars outside a checkout get the launcher of this
   * build.
   */
  public static Distribution of(Path lib) {
    for (Path root = lib; root != null; root = root.getParent()) {
      if (Files.isRegularFile(root.resolve("quorate"))) {
        boolean isFullBuild = lib.startsWith(root.resolve("deploy/target/dist"));
        return new Distribution(root, Path.of(isFullBuild ? "" : "quick"));
      }
    }
    return find();
  }

  /** {@code quorate} with arguments. */
  public List<String> command(String... arguments) {
    List<String> line = new ArrayList<>();
    line.add(root.resolve("quorate").toString());
    line.addAll(List.of(arguments));
    return line;
  }

  /**
   * Makes the launcher run this build's jars as they are; it must not build within a build. The
   * processes that it starts end with this JVM.
   */
  public Map<String, String> environment() {
    Path lib = root.resolve("deploy/target").resolve(build).resolve("dist/lib");
    if (!Files.isDirectory(lib)) {
      throw new IllegalStateException("no distribution at " + lib + ": run mvn package first");
    }
    Map<String, String> environment = new HashMap<>(Supervisor.marks());
    environment.put("QUORATE_LIB", lib.toString());
    return Map.copyOf(environment);
  }

  /**
   * A directory for the data of test clusters, which {@code mvn clean} removes, unless {@link
   * #WORK_DIRECTORIES} says where they are.
   */
  public Path workDirectory(String name) {
    String elsewhere = System.getProperty(WORK_DIRECTORIES);
    Path all = elsewhere == null ? buildDirectory().resolve("clusters") : Path.of(elsewhere);
    return all.resolve(name);
  }

  /** What tests write is there, and gone after {@code mvn clean}. */
  public Path buildDirectory() {
    return root.resolve("system-test/target");
  }

  /** Removes a directory with all that is in it, if it is there. */
  public static void deleteTree(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted((a, b) -> b.compareTo(a)).toList()) {
        Files.delete(file);
      }
    }
  }
}
