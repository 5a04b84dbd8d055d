package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.Health;
import java.util.List;
import java.util.Set;

/**
 * The health that callers without a credential see. The text of a finding can name a tenant, also
 * in a backup's id, a job or a quoted error, so only listed findings keep theirs. Pure.
 */
final class PublicHealth {
  /** The findings that can explain why nobody can sign in. They are about servers and groups. */
  private static final Set<String> WITH_TEXT =
      Set.of(
          """
          apply_lagging catalog_stale certificate_ends_soon certificate_refused checksum_mismatch
          checkpoint_failing clock_in_doubt clock_skew cluster_replaced cpu_starved
          data_directory_empty data_directory_replaced data_lost disk_full disk_low duplicate_node
          few_nodes few_voters
          frequent_elections link_broken log_blocked log_entry_damaged log_entry_missing
          log_missing log_truncated machine_removed member_calls members_differ no_leader no_quorum
          node_unreachable not_serving packet_loss peer_unreachable quorum_at_risk
          replica_catching_up replica_copy_stalled replica_diverged replica_failed replica_lagging
          replica_missing replica_stalled replica_starting slow_apply slow_disk snapshot_damaged
          snapshot_missing store_failed version_skew vote_rolled_back voter_down watermark_damaged
          wrong_cluster\
          """
              .split("\\s+", -1));

  private PublicHealth() {}

  static Health of(Health health) {
    return new Health(
        health.state(), health.checkedAt(), of(health.findings()), of(health.notices()));
  }

  private static List<Finding> of(List<Finding> findings) {
    return findings.stream()
        .map(finding -> WITH_TEXT.contains(finding.code()) ? finding : withoutText(finding))
        .distinct()
        .toList();
  }

  private static Finding withoutText(Finding finding) {
    return new Finding(
        finding.severity(),
        finding.code(),
        "cluster",
        "This port has no authentication, so it does not show the details.",
        "Sign in, and run: quorate cluster health",
        finding.consequences());
  }
}
