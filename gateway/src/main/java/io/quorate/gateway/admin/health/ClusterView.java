package io.quorate.gateway.admin.health;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.quorate.client.admin.ClusterInfo;
import io.quorate.client.admin.Finding;
import io.quorate.client.admin.GatewayList;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.Health;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.NodeInfo;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.health.GroupMembers;
import io.quorate.model.job.Job;
import io.quorate.model.job.ObservedJobs;
import java.lang.module.ModuleDescriptor.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The whole cluster as staff see it, made from one observation. Pure.
 *
 * @param checkedAt RFC 3339
 */
public record ClusterView(
    String checkedAt,
    ClusterInfo cluster,
    Health health,
    List<NodeInfo> nodes,
    List<GroupInfo> groups,
    List<JobInfo> jobs,
    GatewayList gateways,
    @JsonIgnore ClusterObservation observation) {
  private static final Comparator<String> OLDEST_FIRST =
      Comparator.comparing((String version) ->
              Version.parse(Character.isDigit(version.charAt(0)) ? version : "0"))
          .thenComparing(Comparator.naturalOrder());

  /** The most groups that a merged finding lists by name. */
  private static final int MAX_NAMED = 6;

  public static ClusterView assess(ClusterObservation observation) {
    return assess(observation, List.of());
  }

  /** The view of a gateway that has these findings about itself. */
  static ClusterView assess(ClusterObservation observation, List<Finding> ofGateway) {
    CatalogView catalog = observation.catalog();
    List<NodeInfo> nodes =
        catalog.getNodesList().stream()
            .map(record -> NodeAssessment.assess(record, observation))
            .toList();
    GroupOccupancy occupancy = new GroupOccupancy(catalog);
    List<GroupInfo> groups =
        catalog.getGroupsList().stream()
            .map(record -> GroupAssessment.assess(record, occupancy, observation))
            .toList();
    ObservedJobs observed = new ObservedJobs(observation, groups);
    List<JobInfo> jobs =
        catalog.getJobsList().stream().map(job -> Job.of(job).info(observed)).toList();
    TreeSet<String> versions = new TreeSet<>(OLDEST_FIRST);
    nodes.stream().map(NodeInfo::version).filter(v -> !v.isEmpty()).forEach(versions::add);
    GatewayList gateways = GatewayAssessment.list(observation, groups);
    List<Finding> findings = findings(observation, ofGateway, nodes, groups, gateways, versions);
    String state = state(nodes, groups, findings).id();
    String checkedAt = observation.at().toString();
    ClusterInfo cluster =
        new ClusterInfo(
            catalog.getCluster().getClusterId(),
            catalog.getCluster().getName(),
            state,
            versions.isEmpty() ? "" : versions.last(),
            catalog.getEpoch(),
            nodes.size(),
            (int) nodes.stream().filter(ClusterView::isReachable).count(),
            groups.size(),
            (int) groups.stream().filter(group -> HealthState.HEALTHY.is(group.state())).count(),
            (int) groups.stream().filter(ClusterView::isServing).count(),
            groups.stream().mapToInt(GroupInfo::failuresTolerated).min().orElse(0),
            catalog.getCluster().getFormatLevel(),
            holdingFormatBack(observation));
    List<Finding> notices = new ArrayList<>(RevisionAssessment.notices(catalog, groups));
    notices.addAll(LeaderZoneAssessment.notices(catalog, groups));
    notices.addAll(LeaderChangeAssessment.notices(groups, observation.at()));
    return new ClusterView(
        checkedAt,
        cluster,
        new Health(state, checkedAt, findings, notices),
        nodes,
        groups,
        jobs,
        gateways,
        observation);
  }

  /** The nodes that lack a format level that another node has, and the cluster does not. */
  private static List<String> holdingFormatBack(ClusterObservation observation) {
    int highest = observation.answers().mapToInt(NodeStatus::getFormatLevel).max().orElse(0);
    if (highest <= observation.catalog().getCluster().getFormatLevel()) {
      return List.of();
    }
    return Memberships.nodeIds(observation.catalog()).stream()
        .filter(id -> observation.statusOf(id).map(NodeStatus::getFormatLevel).orElse(0) < highest)
        .toList();
  }

  static boolean isReachable(NodeInfo node) {
    return !node.state().equals(GroupMembers.UNREACHABLE);
  }

  private static boolean isServing(GroupInfo group) {
    return group.leader() != null
        && !HealthState.isWithoutQuorum(group)
        && group.findings().stream()
            .noneMatch(finding -> finding.code().equals(GroupAssessment.NOT_SERVING));
  }

  public Optional<NodeInfo> node(String nodeId) {
    return nodes.stream().filter(node -> node.nodeId().equals(nodeId)).findFirst();
  }

  /** A running job. */
  public Optional<JobInfo> job(long jobId) {
    String id = Long.toUnsignedString(jobId);
    return jobs.stream().filter(job -> job.jobId().equals(id)).findFirst();
  }

  /** Adds the bytes that a job has copied, if it is running. They name no groups or nodes. */
  public JobInfo withTransfer(JobInfo job) {
    return job.hasEnded()
        ? job
        : job.withTransfer(
            jobs.stream().filter(job::isSame).findFirst().map(JobInfo::transfer).orElse(null));
  }

  public Optional<GroupInfo> group(String groupId) {
    return groups.stream().filter(group -> group.groupId().equals(groupId)).findFirst();
  }

  private static HealthState state(
      List<NodeInfo> nodes, List<GroupInfo> groups, List<Finding> findings) {
    if (nodes.stream().noneMatch(ClusterView::isReachable)) {
      return HealthState.UNREACHABLE;
    }
    if (groups.stream().anyMatch(HealthState::isWithoutQuorum)) {
      return HealthState.NO_QUORUM;
    }
    return findings.isEmpty() ? HealthState.HEALTHY : HealthState.DEGRADED;
  }

  private static List<Finding> findings(
      ClusterObservation observation,
      List<Finding> ofGateway,
      List<NodeInfo> nodes,
      List<GroupInfo> groups,
      GatewayList gateways,
      TreeSet<String> versions) {
    FindingCollector findings = new FindingCollector();
    findings.addAll(
        RootCauses.of(nodes, groups, LinkAssessment.betweenNodes(observation), ofGateway));
    if (versions.size() > 1) {
      List<String> outdated =
          nodes.stream()
              .filter(ClusterView::isReachable)
              .filter(node -> !node.version().equals(versions.last()))
              .map(NodeInfo::nodeId)
              .toList();
      findings.warning(
          "version_skew",
          "cluster",
          "nodes run different versions: " + String.join(", ", versions),
          "Upgrade %s too: quorate cluster roll %s"
              .formatted(String.join(", ", outdated), String.join(" ", outdated)));
    }
    findings.addAll(AgreementAssessment.assess(observation));
    findings.addAll(LossAssessment.assess(observation.catalog()));
    findings.addAll(GatewayAssessment.findings(gateways));
    findings.addAll(GatewayAssessment.refusedFiles(observation, groups));
    findings.addAll(GatewayAssessment.rejectedSettings(observation, groups));
    findings.addAll(GatewayAssessment.relaxedAdmission(observation, groups));
    return findings.worstFirst();
  }

  static String named(List<String> names) {
    return names.size() <= MAX_NAMED
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, MAX_NAMED))
            + " and %s more".formatted(names.size() - MAX_NAMED);
  }
}
