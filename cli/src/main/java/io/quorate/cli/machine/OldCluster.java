package io.quorate.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.client.admin.BackupInfo;
import io.quorate.model.backup.StoreSummary;
import io.quorate.model.backup.Takeovers;
import io.quorate.model.certs.Pem;
import io.quorate.model.machine.SharedFile;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks that the clusters which a rebuild replaces have stopped. The takeover would stop them too,
 * but a cluster that still runs has writes that the store lacks, and may be production.
 *
 * @param archiveIntervalMs of the old cluster, as far as it is known
 */
record OldCluster(Shell shell, RecoveryFile file, long archiveIntervalMs) {
  private static final int PROBE_THREADS = 64;
  private static final Pattern PART = Pattern.compile("[^-]+-(.+)-\\d{12,}\\D.*");

  /** Asks through the store whether clusters run. */
  interface Store {
    boolean anyRuns(Set<String> clusterIds, long archiveIntervalMs)
        throws IOException, InterruptedException;
  }

  /** Fails unless these clusters, and all that takeovers connect with them, have stopped. */
  void requireStopped(Collection<String> origins, StoreSummary before, Store store)
      throws IOException, InterruptedException {
    Set<String> lineage = Takeovers.lineage(origins, before.successors());
    Set<String> addresses = new TreeSet<>();
    for (String clusterId : lineage) {
      StoreSummary.Servers servers = before.servers().get(clusterId);
      if (servers == null) {
        warnOfUnknownServers(clusterId, before);
      } else if (servers.unknownKeyId() != null && isAbandoned(clusterId, origins, before)) {
        shell.say(
            "warning: the abandoned cluster %s has keys of its own, so a takeover does not stop it. Make sure that none of its machines starts again."
                .formatted(clusterId));
      } else {
        requireKey(clusterId, servers);
        addresses.addAll(servers.addresses());
      }
    }
    requireSilent(addresses);
    if (!lineage.isEmpty()) {
      shell.say("Checking for about a minute that the old cluster does not write to the store...");
      if (store.anyRuns(lineage, archiveIntervalMs)) {
        throw stillRuns("it writes to the backup store");
      }
    }
  }

  /** Whether an origin has taken over from that cluster, as the undo of a rebuild does. */
  private static boolean isAbandoned(
      String clusterId, Collection<String> origins, StoreSummary store) {
    return !origins.contains(clusterId)
        && store.successors().getOrDefault(clusterId, List.of()).stream()
            .anyMatch(origins::contains);
  }

  /** Fails if a server responds at one of these addresses, or at a gateway's in the file. */
  void requireSilent(Collection<String> listed) {
    Set<String> addresses = new LinkedHashSet<>(file.gateways());
    addresses.addAll(listed);
    Optional<String> survivor = firstResponding(addresses, authorities());
    if (survivor.isPresent()) {
      throw stillRuns(
          "its %s responds at %s"
              .formatted(
                  file.gateways().contains(survivor.get()) ? "gateway" : "server", survivor.get()));
    }
  }

  /** Somebody else's program at a reused address does not count. */
  private static Optional<String> firstResponding(
      Set<String> addresses, List<X509Certificate> authorities) {
    ExecutorService threads = Executors.newFixedThreadPool(PROBE_THREADS);
    try {
      Map<String, CompletableFuture<ServerProbe>> probes = new LinkedHashMap<>();
      for (String address : addresses) {
        probes.put(
            address,
            CompletableFuture.supplyAsync(() -> ServerProbe.at(address, authorities), threads));
      }
      return probes.entrySet().stream()
          .filter(probe -> !probe.getValue().join().machine().isEmpty())
          .map(Map.Entry::getKey)
          .findFirst();
    } finally {
      threads.shutdownNow();
    }
  }

  private List<X509Certificate> authorities() {
    String authorities = file.files().getOrDefault(SharedFile.AUTHORITIES.fileName(), "");
    try {
      return Pem.certificates(authorities.getBytes(UTF_8));
    } catch (CertificateException e) {
      throw CliException.error("the recovery file's ca.pem is damaged: " + e.getMessage());
    }
  }

  /** The old cluster would ignore a takeover under the file's keys. */
  static void requireKey(String clusterId, StoreSummary.Servers servers) {
    if (servers.unknownKeyId() != null) {
      throw CliException.conflict(
          ("the recovery file is out of date: cluster %s has used the backup key %s, which the file lacks. Use the newest recovery file."
                  + " If that is lost, name an earlier --backup. For a real rebuild, also erase all old machines, and delete %s/%1$s.servers* in the store")
              .formatted(clusterId, servers.unknownKeyId(), Takeovers.DIRECTORY));
    }
  }

  /** The names of a backup's parts show which nodes have written them. */
  private void warnOfUnknownServers(String clusterId, StoreSummary store) {
    List<String> nodes =
        store.clusterBackups().stream()
            .filter(backup -> backup.clusterId().equals(clusterId))
            .flatMap(backup -> backup.parts().stream())
            .map(BackupInfo.Part::file)
            .map(PART::matcher)
            .filter(Matcher::matches)
            .map(part -> part.group(1))
            .distinct()
            .sorted()
            .toList();
    shell.say(
        "warning: the store has no list of the servers of cluster %s, so it may be of a release that a takeover does not stop. Make sure that none of its machines starts again%s."
            .formatted(clusterId, nodes.isEmpty() ? "" : ", such as " + String.join(", ", nodes)));
  }

  private static CliException stillRuns(String evidence) {
    return CliException.conflict(
        "the old cluster still runs: "
            + evidence
            + ". Replace its lost machines with quorate machine token --replace, or stop all its servers before you rebuild it. To practise beside it, add --rehearse");
  }
}
