package io.quorate.storage.node;

import io.quorate.client.admin.BackupInfo;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.StoreSummary;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.takeover.ClusterFiles;
import io.quorate.storage.background.backup.takeover.LivenessCheck;
import io.quorate.storage.platform.config.NodeConfigFile;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Prints the {@link StoreSummary} of the node configuration in its first argument. With an archive
 * interval in milliseconds and cluster ids after it, prints the id of one that runs instead. {@code
 * quorate init} and {@code join} run it with the node's user and variables.
 */
public final class StoreSummaryMain {
  private static final int MAX_BACKUPS = 1_000;

  private StoreSummaryMain() {}

  public static void main(String[] args) throws InterruptedException {
    Locale.setDefault(Locale.ROOT);
    // The log goes to System.out, but the summary must be the only output.
    PrintStream out = System.out;
    System.setOut(System.err);
    try {
      BackupStore store =
          new BackupStore(NodeConfigFile.read(Path.of(args[0]), System.getenv()).backup());
      if (args.length == 1) {
        ApiJson.encode(summarize(store)).writeTo(out);
      } else {
        new LivenessCheck(store, Long.parseLong(args[1]), Thread::sleep)
            .firstRunning(List.of(args).subList(2, args.length))
            .ifPresent(out::println);
      }
      out.flush();
      System.exit(0);
    } catch (ConfigException | QuorateException | IOException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  static StoreSummary summarize(BackupStore store) throws IOException {
    List<BackupInfo> whole =
        store.newestClaimed(Principal.SYSTEM_TENANT, MAX_BACKUPS).stream()
            .filter(backup -> backup.group() == null)
            .toList();
    Map<String, Long> ends = new HashMap<>();
    for (BackupInfo backup : whole) {
      if (backup.upload() == null && !ends.containsKey(backup.clusterId())) {
        new ChangeArchive(store, backup.clusterId(), CatalogKeys.GROUP)
            .list(Instant.parse(backup.createdAt()).toEpochMilli()).segments().stream()
                .map(Segment::endMs)
                .max(Comparator.naturalOrder())
                .ifPresent(end -> ends.put(backup.clusterId(), end));
      }
    }
    List<BackupInfo> believed = store.newest(Principal.SYSTEM_TENANT, MAX_BACKUPS);
    Set<String> unauthenticated = new TreeSet<>();
    whole.forEach(backup -> unauthenticated.add(backup.backupId()));
    believed.forEach(backup -> unauthenticated.remove(backup.backupId()));
    ClusterFiles files = new ClusterFiles(store);
    return new StoreSummary(
        whole,
        !store.newestClaimed("", 1).isEmpty(),
        ends,
        underRetiredKeys(believed, store),
        List.copyOf(unauthenticated),
        files.servers(),
        files.successors());
  }

  /** A machine that was expelled can still write backups under the key that it had. */
  private static List<String> underRetiredKeys(List<BackupInfo> newestFirst, BackupStore store) {
    return newestFirst.stream()
        .filter(backup -> backup.upload() == null && backup.group() == null)
        .map(BackupInfo::backupId)
        .takeWhile(backupId -> !store.isUnderCurrentKey(backupId))
        .toList();
  }
}
