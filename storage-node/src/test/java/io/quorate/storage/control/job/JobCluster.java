package io.quorate.storage.control.job;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.NodeState.LedGroup;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedMember;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.job.move.MoveCatalog;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The real catalog and runner of jobs, with nodes that finish each step at once. They do nothing
 * for the jobs that are {@link #stuck}.
 */
final class JobCluster {
  static final long DEADLINE_MS = TimeUnit.DAYS.toMillis(1);

  /** A job of each kind, on the tenant acme or on its group g1. */
  enum Start {
    BACKUP(change -> change.getCreateBackupBuilder().setTenant("acme")),
    CLUSTER_BACKUP(change -> change.getCreateBackupBuilder().setTenant("system")),
    RESTORE(change ->
        change
            .getRestoreBackupBuilder()
            .setBackupId("b")
            .setSource("acme")
            .setTrial(true)
            .getTenantBuilder()
            .setShards(1)
            .addAllowedGroups("g3")),
    IN_PLACE(change -> change.getRestoreInPlaceBuilder().setBackupId("b").setTenant("acme")),
    REVERT(change -> change.getRevertBuilder().setTenantId(TENANT)),
    MOVE(change -> change.getMoveTenantBuilder().setTenant("acme").setTarget("g2")),
    REMOVAL(change -> change.getRemoveGroupBuilder().setGroupId("g1").setTarget("g2")),
    MEMBERS(change ->
        change
            .getChangeMembersBuilder()
            .setKind("member.add")
            .addPlannedFor(GroupRecord.newBuilder().setGroupId("g1").addReplicas("n1"))
            .addSteps(WantedMembers.newBuilder().setGroupId("g1").addVoters("n1").addVoters("n2"))),
    RESTART(change -> change.getRestartNodesBuilder().addNodeIds("n1")),
    RAISE(CatalogChange.Builder::getRaiseRevisionsBuilder);

    @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
    private final Consumer<CatalogChange.Builder> request;

    Start(Consumer<CatalogChange.Builder> request) {
      this.request = request;
    }
  }

  final MoveCatalog catalog = new MoveCatalog();
  final JobRunner runner = new JobRunner(() -> DEADLINE_MS, new TaskBackoff(() -> catalog.nowMs));

  /** The jobs whose events the catalog rejects. */
  final Set<Long> rejected = new HashSet<>();

  final Set<Long> stuck = new HashSet<>();

  /** By job, what the node reports of its work. */
  final Map<Long, Long> work = new HashMap<>();

  /** What is observed in each group. */
  List<ObservedMember> members = List.of();

  private long nodeStartedAtMs = 1;
  private long revision = 10;

  JobCluster() {
    catalog.records.put(
        CatalogKeys.tenant("system"),
        TenantRecord.newBuilder().setName("system").setTenantId(1).build());
    List.of("n1", "n2")
        .forEach(id ->
            catalog.records.put(
                CatalogKeys.node(id), NodeRecord.newBuilder().setNodeId(id).build()));
  }

  long begin(Start start) {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    start.request.accept(change);
    if (change.hasRevert()) {
      String owner = catalog.view().getRoutes(0).getGroupId();
      change.getRevertBuilder().putTarget(owner, ++revision).putReplaced(owner, ++revision);
    }
    return catalog.change(change).getJobId();
  }

  JobRecord job(long jobId) {
    CatalogTransaction now = new CatalogTransaction(catalog.records, 0);
    return now.get(CatalogKeys.runningJob(jobId), JobRecord.parser())
        .or(() -> now.get(CatalogKeys.endedJob(jobId), JobRecord.parser()))
        .orElseThrow();
  }

  /** Lets time pass in steps, and takes all the steps of jobs that are possible after each. */
  void run(long stepMs, int steps) {
    for (int i = 0; i < steps; i++) {
      settle();
      catalog.nowMs += stepMs;
    }
    settle();
  }

  private void settle() {
    for (int changes = 0; step(); changes++) {
      assertThat(changes).as("changes without an end").isLessThan(100);
    }
  }

  /** Takes one step of a job, if any is possible. */
  boolean step() {
    JobContext context = context(catalog.view());
    runner.observe(context);
    Optional<TaskBackoff.PlannedChange> change =
        runner.next(context, false).or(() -> runner.next(context, true));
    change.ifPresent(this::submit);
    return change.isPresent()
        || working(context.view()).anyMatch(job -> driveMove(job, context.view()));
  }

  private void submit(TaskBackoff.PlannedChange planned) {
    var _ =
        runner
            .tasks()
            .track(
                planned.task(),
                rejected.contains(planned.change().getAdvanceJob().getJobId())
                    ? CompletableFuture.failedStage(ErrorCode.CONFLICT.error("planted"))
                    : CompletableFuture.completedStage(catalog.change(planned.change())));
  }

  private Stream<JobRecord> working(CatalogView view) {
    return view.getJobsList().stream().filter(job -> !stuck.contains(job.getJobId()));
  }

  /** Hands the shards over when the table allows it, as the driver of a move does. */
  private boolean driveMove(JobRecord job, CatalogView view) {
    if (job.getMove().hasDecision()) {
      catalog.advance(job, MoveEvent.newBuilder().setCleaned(true));
      return true;
    }
    int tenantId = job.getMove().getCurrent().getTenantId();
    boolean mayCommit =
        job.getMove().hasCurrent() && Claims.of(view).allows(Claim.tenant(Use.HANDOVER, tenantId));
    if (mayCommit) {
      MoveDecision.Builder copy =
          MoveDecision.newBuilder().setSourceRevision(++revision).setTargetRevision(++revision);
      catalog.advance(job, MoveEvent.newBuilder().setCommit(copy));
    }
    return mayCommit;
  }

  private JobContext context(CatalogView view) {
    if (working(view).anyMatch(job -> job.getNodeStartedAtMs() == nodeStartedAtMs)) {
      nodeStartedAtMs++;
    }
    NodeState.Builder node = NodeState.newBuilder().setNodeStartedAtMs(nodeStartedAtMs);
    node.getNodeBuilder().setNodeId("n1");
    ObservedCluster.Builder observed =
        ObservedCluster.newBuilder()
            .putNodes(
                "n1",
                ObservedNode.newBuilder()
                    .setStartedAtMs(nodeStartedAtMs)
                    .putAllJobWork(work)
                    .build());
    for (GroupRecord group : view.getGroupsList()) {
      observed.putGroups(
          group.getGroupId(), ObservedGroup.newBuilder().addAllMembers(members).build());
      LedGroup.Builder led = node.addGroupsBuilder().setGroupId(group.getGroupId());
      working(view).forEach(job -> report(job, group, led));
    }
    NodeStates states = new NodeStates();
    states.report(1, node.build(), catalog.nowMs);
    Set<Integer> handingOver =
        working(view)
            .map(JobRecord::getMove)
            .filter(move -> move.hasCurrent() && !move.hasDecision())
            .map(move -> move.getCurrent().getTenantId())
            .collect(Collectors.toSet());
    return new JobContext(
        view, states, observed.build(), handingOver, () -> false, 0, catalog.nowMs, catalog.nowMs);
  }

  private static void report(JobRecord job, GroupRecord group, LedGroup.Builder led) {
    if (group.getChange().getJobId() == job.getJobId()) {
      led.setChangedEpoch(group.getChange().getEpoch());
    }
    if (job.getRaising()) {
      led.setRevision(job.getRevisionFloor());
    }
    led.addBackupStepsBuilder()
        .setJobId(job.getJobId())
        .setGroupId(group.getGroupId())
        .setPlanning(BackupWorks.current(job).getPlanning())
        .setBackupId(BackupWorks.current(job).getBackupId());
    led.addRevertStepsBuilder()
        .setJobId(job.getJobId())
        .setGroupId(group.getGroupId())
        .setWriting(job.getRevert().getWriting())
        .setEpoch(job.getRevert().getHandover().getEpoch());
  }
}
