package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testreport.LongTest;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shows that {@link HostileDeliveryTest} finds JRaft's faults. Each test compiles a copy of the
 * adapter without a repair, and runs seeds with it until one fails in the expected way. If one
 * finds nothing after an upgrade of JRaft, its repair may no longer be needed.
 */
@LongTest
class RemovedRepairsTest {
  private static final int MAX_SEEDS = Integer.getInteger("raft.seeds", 500);
  private static final Path SOURCES = Path.of("src/main/java/io/quorate/storage/data/raft/jraft");
  private static final Edit NO_WATCHDOG = new Edit("JRaftReplica", "watchdog.check();", "");

  @TempDir Path directory;

  private record Edit(String className, String repair, String replacement) {}

  @Test
  void findsTheStaleRead() throws Exception {
    assertFinds(
        "stale read",
        new Edit(
            "ReplicaNode",
            "readAsLeader(request, done);",
            "super.handleReadIndexRequest(request, done);"));
  }

  @Test
  void findsTheFollowerThatWaitsForAnAbandonedSnapshot() throws Exception {
    assertFinds(
        "Replicator [state=Snapshot",
        new Edit("TransportRpcClient", "if (abandonsSnapshot(response))", "if (false)"),
        NO_WATCHDOG);
  }

  @Test
  void findsTheFollowerWithoutAReplicator() throws Exception {
    assertFinds("stuck replica", NO_WATCHDOG);
  }

  private void assertFinds(String failure, Edit... edits) throws Exception {
    String classPath = System.getProperty("java.class.path");
    List<URL> urls = new ArrayList<>(List.of(compile(classPath, edits).toUri().toURL()));
    for (String entry : Pattern.compile(File.pathSeparator).splitAsStream(classPath).toList()) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    ClassLoader original = Thread.currentThread().getContextClassLoader();
    // JRaft has static state, so it is loaded again too. It finds its services by this loader.
    try (var loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Thread.currentThread().setContextClassLoader(loader);
      Object failures =
          loader
              .loadClass(HostileRuns.class.getName())
              .getMethod("failures", Path.class, long.class, int.class, String.class)
              .invoke(null, directory, Long.getLong("raft.seed", 1), MAX_SEEDS, failure);
      assertThat(failures.toString()).contains(failure);
    } finally {
      Thread.currentThread().setContextClassLoader(original);
    }
  }

  /** Returns the directory of the changed classes. */
  private Path compile(String classPath, Edit... edits) throws Exception {
    Path classes = Files.createDirectory(directory.resolve("classes"));
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-d", classes.toString()));
    for (Edit edit : edits) {
      String name = edit.className() + ".java";
      String source = Files.readString(SOURCES.resolve(name));
      assertThat(source).containsOnlyOnce(edit.repair());
      Path copy = directory.resolve(name);
      Files.writeString(copy, source.replace(edit.repair(), edit.replacement()));
      arguments.add(copy.toString());
    }
    String[] command = arguments.toArray(String[]::new);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, command)).isZero();
    return classes;
  }
}
