package io.quorate.storage.cluster.founding;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.RaftHello;
import io.quorate.model.health.ClusterObservation.NodeAnswer;
import io.quorate.proto.config.HostPort;
import io.quorate.storage.cluster.client.DiscoveredNodes;
import io.quorate.storage.cluster.founding.FoundingRule.Decision;
import io.quorate.storage.cluster.founding.FoundingRule.Found;
import io.quorate.storage.cluster.founding.FoundingRule.Wait;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The further conditions of a founding whose addresses are discovered: no discovered node has or
 * may have data, no id is used twice, and all founders have found the same data directories. It can
 * only hold a founding back. Pure.
 *
 * @param ids of the founders, ascending
 */
record DiscoveryRule(List<String> ids, DiscoveredNodes discovered) {
  /** The key of {@link #view} among the shared settings of an empty node's status. */
  static final String VIEW = "founders";

  /** What this node has found. Founders compare this text, so its form must not change. */
  String view() {
    return objection().orElseGet(() -> viewOf(id -> String.join("", incarnations(id))));
  }

  private String viewOf(UnaryOperator<String> incarnation) {
    return ids.stream()
        .map(id -> id + "=" + incarnation.apply(id))
        .collect(Collectors.joining(" "));
  }

  /**
   * Decides as {@link FoundingRule#decide} does, and adds what was found to the reason of a wait.
   */
  Decision decide(FoundingRule rule, Map<String, NodeAnswer> answers, Optional<RaftHello> caller) {
    Decision decision = rule.decide(answers, caller);
    if (decision instanceof Found found) {
      decision =
          objection()
              .or(() -> missing(found))
              .or(() -> unanswered(found, rule.excused()))
              .or(() -> failedSource(rule.excused()))
              .or(() -> disagreement(found, answers))
              .<Decision>map(rule::waiting)
              .orElse(found);
    }
    return decision instanceof Wait wait
        ? new Wait(wait.reason() + ". " + discovered.describe())
        : decision;
  }

  private Optional<String> objection() {
    return Stream.concat(
            discovered
                .nodes()
                .filter(node -> !FoundingRule.isEmpty(node))
                .map(FoundingRule::member),
            ids.stream()
                .filter(id -> incarnations(id).size() > 1)
                .map(id -> "several nodes have the node.id " + id))
        .findFirst();
  }

  /** A node must find itself too, or a sole founder would act on an empty answer. */
  private Optional<String> missing(Found found) {
    return found.founders().entrySet().stream()
        .filter(founder -> !incarnations(founder.getKey()).contains(founder.getValue()))
        .findFirst()
        .map(founder -> "it waits for " + founder.getKey() + " to be discovered");
  }

  /** Nobody knows whose a silent address is, so each absent founder accounts for one. */
  private Optional<String> unanswered(Found found, Set<String> excused) {
    List<String> silent =
        discovered
            .silent()
            .map(HostPort::toString)
            .filter(address -> !excused.contains(address))
            .toList();
    return silent.size() <= ids.size() - found.founders().size()
        ? Optional.empty()
        : Optional.of(
            "it waits for %s, which may have a cluster's data. Start the node there, or remove its record"
                .formatted(silent.get(0) + (silent.size() > 1 ? " and others" : "")));
  }

  /** An operator who has excused a node has seen the problem in the reason for the wait. */
  private Optional<String> failedSource(Set<String> excused) {
    return discovered.problems().isEmpty() || !excused.isEmpty()
        ? Optional.empty()
        : Optional.of("it waits until every source lists nodes, since one of them may have data");
  }

  private Optional<String> disagreement(Found found, Map<String, NodeAnswer> answers) {
    String own = viewOf(id -> found.founders().getOrDefault(id, ""));
    for (String id : ids) {
      if (answers.get(id) instanceof NodeAnswer.Answered answered) {
        // A node with peers states no view.
        String other = answered.status().getSharedSettingsOrDefault(VIEW, own);
        if (!other.equals(own)) {
          return Optional.of(
              "%s has not found the same founders. It reports \"%s\", and this node \"%s\""
                  .formatted(id, other, own));
        }
      }
    }
    return Optional.empty();
  }

  private List<String> incarnations(String id) {
    return discovered
        .nodes()
        .filter(node -> node.getNodeId().equals(id))
        .map(NodeStatus::getIncarnation)
        .distinct()
        .toList();
  }
}
