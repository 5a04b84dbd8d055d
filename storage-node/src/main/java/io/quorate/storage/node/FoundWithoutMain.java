package io.quorate.storage.node;

import io.quorate.proto.config.ConfigException;
import io.quorate.runtime.settings.Settings;
import io.quorate.storage.cluster.founding.FoundingOverride;
import io.quorate.storage.platform.config.NodeConfigFile;
import io.quorate.storage.platform.identity.DataDirectory;
import io.quorate.storage.platform.identity.IdentityException;
import io.quorate.storage.platform.identity.NodeIdentity;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Entry point of {@code quorate node --config FILE --found} and {@code --found-without}, which run
 * beside a node that waits for its peers. Exits with 2 for invalid arguments or settings, and with
 * 1 if the data directory can't be written.
 */
public final class FoundWithoutMain {
  private static final int FAILED = 1;
  private static final int INVALID_USAGE = 2;

  private FoundWithoutMain() {}

  public static void main(String[] args) {
    Locale.setDefault(Locale.ROOT);
    System.exit(run(List.of(args), System.getenv(), System.err));
  }

  static int run(List<String> args, Map<String, String> environment, PrintStream err) {
    List<String> words =
        args.stream()
            .flatMap(arg -> arg.startsWith("--") ? Stream.of(arg.split("=", 2)) : Stream.of(arg))
            .toList();
    boolean excuses = words.size() == 4 && words.get(2).equals("--found-without");
    if (!(excuses || (words.size() == 3 && words.get(2).equals("--found")))
        || !words.get(0).equals("--config")) {
      err.println("usage: quorate node --config FILE (--found | --found-without NODE[,NODE])");
      return INVALID_USAGE;
    }
    List<String> nodeIds = excuses ? List.of(words.get(3).split(",", -1)) : List.of();
    try {
      Path dataDir =
          Settings.read(
              Path.of(words.get(1)),
              environment,
              NodeConfigFile.SETTINGS,
              settings -> dataDir(settings, nodeIds));
      requireWaiting(dataDir);
      new FoundingOverride(dataDir).write(nodeIds);
    } catch (ConfigException | IdentityException e) {
      err.println("error: " + e.getMessage());
      return INVALID_USAGE;
    } catch (UncheckedIOException e) {
      err.println("error: " + e.getMessage());
      return FAILED;
    }
    err.println(
        "The node founds a new cluster when the peers that it waits for are empty, and a majority"
            + " of meta's voters runs. Its /readyz?verbose shows what it still waits for.");
    return 0;
  }

  private static Path dataDir(Settings settings, List<String> nodeIds) {
    List<String> founders = settings.list("founders.ids");
    Set<String> peers =
        founders.isEmpty() ? settings.addresses("peers").keySet() : Set.copyOf(founders);
    for (String nodeId : nodeIds) {
      if (!founders.isEmpty() && nodeId.matches(".+:[0-9]+")) {
        continue; // A discovered address at which no node replies.
      }
      // A shell in a node's container lacks the peers that the start script sets.
      boolean isPeer = peers.isEmpty() ? !nodeId.isEmpty() : peers.contains(nodeId);
      if (!isPeer || nodeId.equals(settings.required("node.id"))) {
        throw new ConfigException(
            "\""
                + nodeId
                + "\" is not one of the other nodes in "
                + (founders.isEmpty() ? "peers" : "founders.ids"));
      }
    }
    return settings.path("node.data_dir");
  }

  private static void requireWaiting(Path dataDir) {
    Optional<NodeIdentity> identity = DataDirectory.peek(dataDir);
    if (identity.isEmpty()) {
      throw new ConfigException("no node has run in " + dataDir + ": start the node first");
    }
    if (!identity.get().isEmpty()) {
      throw new ConfigException(dataDir + " already belongs to a cluster, so nothing was changed");
    }
  }
}
