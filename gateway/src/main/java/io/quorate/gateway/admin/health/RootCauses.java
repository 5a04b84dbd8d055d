package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.MemberInfo;
import io.quorate.client.admin.NodeInfo;
import io.quorate.model.health.GroupMembers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reduces the findings of all nodes and groups to one for each cause. Pure.
 *
 * <p>Equal findings of several groups are merged. A replica that is down is explained by its node's
 * finding, by a broken link to its leader, or else by its own most specific one, and so is the
 * voter that its group lacks. A lost quorum remains a finding of its own, because it has a remedy
 * of its own. If it is that of {@code meta}, it explains the stale catalogs. An impaired node or
 * apply thread explains the lag of its replicas, even while they count for the quorum.
 */
final class RootCauses {
  /** Findings that any replica that is down can have. Each explains those after it. */
  private static final List<String> SYMPTOMS =
      List.of("replica_catching_up", "peer_unreachable", "replica_lagging", "apply_lagging");

  /** The findings of a node that runs, but is impaired. */
  private static final Set<String> IMPAIRMENTS =
      Set.of(GroupMembers.SLOW_DISK, "cpu_starved", "packet_loss");

  private static final String SLOW_APPLY = "slow_apply";

  /** What an impairment explains besides the symptoms. Each replica repeats a hung disk. */
  private static final Set<String> STALLS =
      Set.of("replica_stalled", "replica_copy_stalled", SLOW_APPLY, GroupMembers.SLOW_DISK);

  private static final Set<String> MISSING_VOTER =
      Set.of(GroupAssessment.QUORUM_AT_RISK, GroupAssessment.VOTER_DOWN);

  /** By a key that is equal for the same problem in different groups. */
  private final Map<String, Cause> causes = new LinkedHashMap<>();

  /** By node id, the problem that takes all replicas of the node down. */
  private final Map<String, Cause> outages = new HashMap<>();

  private final Map<String, Cause> fullDisks = new HashMap<>();

  /** By node id, its most severe impairment. */
  private final Map<String, Cause> impairments = new HashMap<>();

  /** By the pair of nodes at their ends. */
  private final Map<List<String>, Cause> brokenLinks = new HashMap<>();

  private RootCauses() {}

  static List<Finding> of(
      List<NodeInfo> nodes,
      List<GroupInfo> groups,
      Map<List<String>, Finding> links,
      List<Finding> ofGateway) {
    RootCauses all = new RootCauses();
    nodes.forEach(all::addNode);
    links.forEach(all::addLink);
    ofGateway.forEach(finding -> all.causes.put(finding.message(), new Cause(finding)));
    groups.forEach(all::addGroup);
    return all.causes.values().stream().map(Cause::finding).toList();
  }

  private void addNode(NodeInfo node) {
    for (Finding finding : node.findings()) {
      Cause cause = new Cause(finding);
      causes.put(String.join("\n", finding.code(), node.nodeId(), finding.message()), cause);
      if (!ClusterView.isReachable(node) || NodeAssessment.isRejected(finding)) {
        outages.putIfAbsent(node.nodeId(), cause);
      } else if (finding.code().equals("disk_full")) {
        fullDisks.put(node.nodeId(), cause);
      } else if (IMPAIRMENTS.contains(finding.code())
          && (finding.severity().equals(FindingCollector.ERROR)
              || !impairments.containsKey(node.nodeId()))) {
        impairments.put(node.nodeId(), cause);
      }
    }
  }

  private void addLink(List<String> ends, Finding finding) {
    Cause cause = new Cause(finding);
    causes.put(finding.code() + "\n" + ends, cause);
    brokenLinks.put(ends, cause);
  }

  private void addGroup(GroupInfo group) {
    List<Finding> open = new ArrayList<>(group.findings());
    List<Optional<Cause>> absences = new ArrayList<>();
    for (MemberInfo member : group.members()) {
      String subject = group.groupId() + "@" + member.nodeId();
      Optional<Cause> impairment = explainByImpairment(group, member.nodeId(), subject, open);
      if (!GroupMembers.isFollowing(member)) {
        List<Finding> own = take(open, subject, code -> true);
        Optional<Cause> cause = explain(group, member.nodeId(), own).or(() -> impairment);
        if (!member.learner()) {
          absences.add(cause);
        }
      }
    }
    boolean isExplained = !absences.isEmpty() && absences.stream().allMatch(Optional::isPresent);
    for (Finding finding : open) {
      if (isExplained && MISSING_VOTER.contains(finding.code())) {
        absences.forEach(cause -> cause.orElseThrow().addConsequence(group, finding));
      } else if (FindingCollector.stopsCatalog(finding)) {
        explainStaleCatalogs(group, merge(group, finding));
      } else {
        merge(group, finding);
      }
    }
  }

  /** Takes the open findings of a replica that follow from its impairment, if it has one. */
  private Optional<Cause> explainByImpairment(
      GroupInfo group, String nodeId, String subject, List<Finding> open) {
    Optional<Cause> impairment =
        Optional.ofNullable(impairments.get(nodeId))
            .or(() ->
                take(open, subject, SLOW_APPLY::equals).stream()
                    .findFirst()
                    .map(finding -> merge(group, finding)));
    impairment.ifPresent(cause ->
        take(open, subject, code -> SYMPTOMS.contains(code) || STALLS.contains(code))
            .forEach(finding -> cause.addConsequence(group, finding)));
    return impairment;
  }

  private static List<Finding> take(List<Finding> open, String subject, Predicate<String> codes) {
    List<Finding> taken =
        open.stream()
            .filter(found -> found.subject().equals(subject) && codes.test(found.code()))
            .toList();
    open.removeAll(taken);
    return taken;
  }

  /** An error remains, because the lost quorum does not say that a gateway rejects its clients. */
  private void explainStaleCatalogs(GroupInfo meta, Cause lostQuorum) {
    for (Iterator<Cause> others = causes.values().iterator(); others.hasNext(); ) {
      Finding other = others.next().finding();
      if (other.code().equals(CatalogAssessment.STALE)
          && other.severity().equals(FindingCollector.WARNING)) {
        lostQuorum.addConsequence(meta, other);
        others.remove();
      }
    }
  }

  /** Reports the findings of a replica that is down; returns why it is down, if that is known. */
  private Optional<Cause> explain(GroupInfo group, String nodeId, List<Finding> findings) {
    Cause outage = outages.get(nodeId);
    Cause cause = outage;
    if (cause == null && findings.stream().anyMatch(found -> found.code().equals("store_failed"))) {
      cause = fullDisks.get(nodeId);
    }
    if (cause == null && group.leader() != null) {
      cause = brokenLinks.get(LinkAssessment.pair(group.leader(), nodeId));
    }
    List<Finding> symptomsLast = new ArrayList<>(findings);
    symptomsLast.sort(Comparator.comparingInt(finding -> SYMPTOMS.indexOf(finding.code())));
    for (Finding finding : symptomsLast) {
      if (cause == null) {
        cause = merge(group, finding);
      } else if (outage != null
          || SYMPTOMS.contains(finding.code())
          || (finding.code().equals("store_failed") && fullDisks.containsKey(nodeId))) {
        cause.addConsequence(group, finding);
      } else {
        merge(group, finding);
      }
    }
    return Optional.ofNullable(cause);
  }

  private Cause merge(GroupInfo group, Finding finding) {
    // A slow node lags by another number in each of its groups.
    String text =
        ReplicaAssessment.LAGS.contains(finding.code())
            ? finding.subject().substring(group.groupId().length())
            : finding.message().replace(group.groupId(), "");
    Cause cause = causes.computeIfAbsent(finding.code() + "\n" + text, key -> new Cause(finding));
    cause.addOccurrence(group.groupId(), finding);
    return cause;
  }
}
