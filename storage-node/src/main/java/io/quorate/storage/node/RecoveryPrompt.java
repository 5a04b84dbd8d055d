package io.quorate.storage.node;

import io.quorate.model.catalog.CatalogKeys;
import io.quorate.storage.data.raft.jraft.LogEnd;
import io.quorate.storage.data.raft.log.SharedLog;
import io.quorate.storage.data.raft.log.legacy.RocksDbImport;
import io.quorate.storage.data.replica.SnapshotArchives;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.identity.DataDirectory;
import io.quorate.storage.platform.identity.IdentityException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * {@code --recover-meta}: asks an operator to confirm that this node's replica of {@code meta}
 * becomes the only member, and records that for the next start. The node must be stopped.
 */
final class RecoveryPrompt {
  private static final String PHRASE = "recover meta";

  private RecoveryPrompt() {}

  /** Prompts the operator; returns whether {@code meta} is recovered at the next start. */
  static boolean confirm(NodeConfig config, InputStream in, PrintStream out) throws IOException {
    try (DataDirectory directory =
        DataDirectory.open(config.node().dataDir(), config.node().id(), config.cluster().name())) {
      if (!directory.identity().replicas().containsKey(CatalogKeys.GROUP)) {
        throw new IdentityException(
            "this node has no replica of meta: recover it on a node that has one");
      }
      try (SharedLog log = RocksDbImport.open(directory.path().resolve("log"))) {
        Path home =
            new SnapshotArchives(directory.path(), config.node().id()).home(CatalogKeys.GROUP);
        LogEnd end = LogEnd.of(log, CatalogKeys.GROUP, home);
        out.print(
            """
            Group meta, the cluster's catalog, will go on with the replica of %s alone.
            Its log ends at term %s, index %s. If other replicas of meta are left, recover the one with
            the highest term, and of these the one with the highest index.
            What only the lost replicas had is lost. Never start their nodes again with their old data.
            If the nodes that are left run different versions, upgrade them all first.
            Type "%s" to confirm: \
            """
                .formatted(config.node().id(), end.term(), end.index(), PHRASE));
        out.flush();
      }
      String typed =
          new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
      if (typed == null || !typed.strip().equals(PHRASE)) {
        out.println("Nothing was changed.");
        return false;
      }
      directory.recoverMeta(true);
      out.println("Start the node. Then recover the other groups: quorate cluster recover GROUP");
      return true;
    }
  }
}
