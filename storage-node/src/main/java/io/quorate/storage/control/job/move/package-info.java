/**
 * Moves a range of a tenant's shards from a <i>source</i> group to a <i>target</i> group while they
 * serve, and repairs the routes after a recovery. A move is a two-phase commit. The leader of
 * {@code meta} drives it, and the catalog, which is the state of {@code meta}, decides it. A
 * <i>route</i> in the catalog names the group of some shards, and the <i>epoch</i> since which it
 * has them. The pause and the commit together are the <i>handover</i>. A route keeps a {@code
 * Handover} record of each, and of each correction.
 *
 * <h2>Phases</h2>
 *
 * <pre>
 * phase       catalog     source      target      the tenant's requests
 * copy        undecided   EXPORTING   IMPORTING   are served
 * pause       undecided   FROZEN      SEALED      are rejected by both groups; gateways retry them
 * commit      new route   DROPPING    KEEPING     are served once the groups have applied it
 * or abort    old route   KEEPING     DROPPING    are served once the groups have applied it
 * end         no move     DONE        DONE        are served
 * </pre>
 *
 * <ol>
 *   <li><b>Copy.</b> The target <i>stages</i> the source's keys and then their changes: it writes
 *       them through its own log, but does not serve them.
 *   <li><b>Pause.</b> When the copy has caught up, and no backup, restore or revert of the tenant
 *       blocks it, the source freezes. The target stages the rest. If both groups' checksums of the
 *       shards match, it <i>seals</i> its copy and accepts no more. Otherwise it is MISMATCHED,
 *       which is also its reply to a commit whose copy it has lost.
 *   <li><b>Commit or abort.</b> One catalog transaction decides. A mismatch, a stalled copy, a long
 *       wait for other jobs, a full disk at the target, a corrected route and a failed call during
 *       the pause lead to an abort. The job then begins a new move, and fails after five aborts in
 *       a row. A cancellation or the tenant's deletion aborts without a new move.
 *   <li><b>End.</b> The pause ends in each group when it applies the decision. After a commit, the
 *       target <i>adopts</i> the shards, and only then does the source <i>release</i> them. So a
 *       target without a quorum keeps the tenant paused in both groups. The group that does not own
 *       them deletes their rows, which stay readable in its history.
 * </ol>
 *
 * <h2>Invariants</h2>
 *
 * <ol>
 *   <li>Only a decision ends the pause, so at most one group serves a shard. After a recovery, a
 *       route can lead to an old copy until the repair has corrected it.
 *   <li>A move is committed only if its source is frozen and its target is sealed.
 *   <li>The source releases the shards only after the target has adopted them.
 *   <li>Clients never see a revision fall. The target starts above the source's revision. If the
 *       shards return, the source skips all revisions that the target may have issued.
 *   <li>A tenant has one move at a time. A move takes one epoch as its id, and its commit takes
 *       another for the route. A group ignores late and repeated steps, so any later leader of
 *       {@code meta} can continue the move.
 *   <li>The repair marks a shard as lost only if no group owns it. It deletes a former owner's rows
 *       only when the routed group serves the newest copy.
 * </ol>
 *
 * <h2>Recoveries</h2>
 *
 * <p>In a <i>recovery</i>, an operator forces a group that has lost its quorum to continue from one
 * replica, which may lag by any number of steps. The writes that this replica lacks are lost, even
 * if no shard is marked as lost. The group continues at a <i>revision floor</i>, above all
 * revisions that it may have issued. A floor can be too <i>long</i> for clients that store
 * revisions as floating-point numbers, so the catalog records which groups a move passes it to.
 *
 * <p>A running job handles its own move. The <i>repair</i> handles the rest: after each recovery,
 * the leader of {@code meta} compares the routes with what each group has.
 *
 * <p>A recovery of <b>the source</b>:
 *
 * <ul>
 *   <li>During the copy or the pause, the source can no longer supply the changes since the copy
 *       began, so the move is aborted.
 *   <li>After the decision, the job sends that decision again.
 *   <li>After the end, the source may own the moved shards again. The repair makes it release them.
 * </ul>
 *
 * <p>A recovery of <b>the target</b>:
 *
 * <ul>
 *   <li>During the copy or the pause, the copy continues from the target's last page. The move is
 *       aborted if the target is silent for two minutes, or for some seconds in the pause. After an
 *       abort, the job sends that decision again.
 *   <li>After the commit, the move continues if the target is sealed or has adopted the shards. If
 *       not, the catalog routes them back to the source and aborts the move. If the source has
 *       released them already, they are marked as lost, and the job fails.
 *   <li>After the end, the repair lets a sealed target adopt the shards. Without a sealed copy,
 *       they are routed to a former owner that still has them, or else are marked as lost.
 * </ul>
 *
 * <p>A recovery of <b>meta</b> ends each move's job that it lists as running with {@code
 * outcome_unknown}, because the catalog may have lost its decision. A job whose start was lost
 * disappears. The repair decides instead:
 *
 * <ul>
 *   <li>If the target has adopted the shards, they are routed to it, and the source releases them.
 *   <li>If the catalog has kept the commit, the sealed target adopts them first.
 *   <li>Otherwise the target has served nothing, and both groups abort the move.
 * </ul>
 *
 * <p>The tables {@code RouteRule} and {@code OrphanRule} have all cases, including those of several
 * recoveries. A shard that is marked as lost does not serve until an operator restores its tenant
 * or accepts the loss.
 *
 * <h2>Classes</h2>
 *
 * <pre>
 * driver          MoveDrivers runs a MoveDriver for each job, which calls each group's MoveService
 * catalog         TenantMoves and GroupRemoval decide a MoveOutcome; Rerouting writes the routes
 * job             MoveJobs has the start, the cancellation and the deadlines
 * state machine   MoveRun applies the steps to a MoveState; ShardExport reads the source's pages
 * repair          MoveRepairRunner runs each MoveRepair on a new ClusterInventory
 * </pre>
 *
 * <p>The classes of the state machine are in {@code data.apply.handover} and {@code
 * data.apply.state}.
 */
@NullMarked
package io.quorate.storage.control.job.move;

import org.jspecify.annotations.NullMarked;
