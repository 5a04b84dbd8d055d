package io.quorate.storage.cluster.health;

import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.model.catalog.CatalogAge;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.platform.finding.Findings;
import io.quorate.storage.platform.identity.NodeIdentity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Health findings of the node as a whole; replicas have their own. Thread-safe. */
public record NodeFindings(
    Supplier<NodeIdentity> identity,
    CatalogFeed feed,
    NodeDisks disk,
    Optional<LiveCredentials> tls,
    boolean admitsUnknownMachines) {

  /** Adds the findings, and the facts that they are based on, to the node's status. */
  public void addTo(NodeStatus.Builder status) {
    DiskSpace tightest = disk.tightest();
    status
        .setDiskFreeBytes(tightest.freeBytes())
        .setDiskTotalBytes(tightest.totalBytes())
        .setCertificateExpiresAtMs(
            tls.map(own -> own.state().expiresAt().toEpochMilli()).orElse(0L))
        .addAllFindings(current());
  }

  List<Finding> current() {
    List<Finding> findings = new ArrayList<>(disk.findings());
    tls.ifPresent(credentials -> checkCertificate(credentials.state(), findings));
    replacedDirectory().ifPresent(findings::add);
    staleCatalog().ifPresent(findings::add);
    if (admitsUnknownMachines) {
      findings.add(
          Findings.warning(
              "admission_relaxed",
              "This node admits servers whose machine keys it does not know.",
              "When it has caught up, remove admit_unknown_machines from its settings, and restart it."));
    }
    return findings;
  }

  private Optional<Finding> staleCatalog() {
    CatalogAge age = feed.age();
    return feed.current()
        .filter(age::needsFinding)
        .map(view ->
            Findings.warning(
                "catalog_stale",
                "No quorum of meta has confirmed this node's catalog recently, so it "
                    + (age.isExpired(view)
                        ? "rejects direct clients."
                        : "may serve direct clients whose access was revoked."),
                "Check that meta has a quorum, and that this node reaches its members."));
  }

  private static void checkCertificate(LiveCredentials.State state, List<Finding> findings) {
    String refusal = state.refusal();
    if (refusal != null) {
      findings.add(
          Findings.error(
              "certificate_refused",
              "The new TLS files can't be used: " + refusal + ".",
              "Replace them; they are reloaded within seconds. The old certificate is in use"
                  + " until "
                  + state.expiresAt()
                  + "."));
    } else if (state.endsSoon(Instant.now())) {
      findings.add(
          Findings.warning(
              "certificate_ends_soon",
              "This node's certificate ends at " + state.expiry() + ".",
              "Replace its files; they are taken within seconds. No other process talks to a node"
                  + " whose certificate has expired."));
    }
  }

  /** Present if the other nodes reject this one's data directory, so none of its replicas votes. */
  public Optional<Finding> replacedDirectory() {
    NodeIdentity self = identity.get();
    return feed.current()
        .filter(self::isReplacedIn)
        .map(view ->
            Findings.error(
                "data_directory_replaced",
                self.nodeId() + " has another data directory than the one the cluster knows.",
                "The other nodes reject it, since it may have lost what it acknowledged. Bring the old directory back. If that is lost, "
                    + (FormatLevel.OPERATIONS.isActiveIn(view)
                        ? "copy its replicas again: quorate cluster rejoin " + self.nodeId()
                        : "replace the node by another one: quorate cluster replace %s NEW"
                            .formatted(self.nodeId()))));
  }
}
