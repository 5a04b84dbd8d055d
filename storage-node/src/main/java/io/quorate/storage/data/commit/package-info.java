/**
 * Two-phase commit of transactions whose keys are in several groups. DESIGN.md beside this package
 * has the reasons, and {@code data.apply.txn} applies the steps.
 *
 * <p>The group with a tenant's first shard is its <i>home group</i>. Its leader coordinates, and
 * the other groups of a transaction are its <i>participants</i>.
 *
 * <ol>
 *   <li><b>Prepare</b> goes to all participants at once, or after a conflict in the order of their
 *       ids. It stores an intent, which locks the keys, and votes what each branch would do.
 *   <li><b>Decide</b> applies the home group's part, and stores a commit record. This is the commit
 *       point, and its revision is the <i>commit number</i>.
 *   <li><b>Resolve</b> applies the intents in all participants. The client then gets the result.
 *   <li><b>Finish</b> replaces the record by the outcome for retries.
 * </ol>
 *
 * <p>A <i>parallel commit</i> takes two rounds instead of those first three. Beside the prepares,
 * the home group prepares its own part as a <b>stage</b>. With all votes, its leader makes the
 * <i>decision</i> in memory. Beside the resolves, a <b>confirm</b> applies the stage and stores the
 * record. Participants keep the decision as a <i>receipt</i>.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>An attempt without a record or a stage, which no coordinator runs, is aborted. A decide
 *       applies only in the term in which its attempt began, so no later decide can contradict
 *       that.
 *   <li>A staged attempt is committed when any group has applied its decision. A receipt stays as
 *       long as its stage, so a later leader finds it. That leader aborts a stage only after a
 *       <b>fence</b> in all its participants, and commits nothing new for the tenant before.
 *   <li>The client gets a result only when all groups have applied the transaction.
 *   <li>A record stays until all participants have resolved it. Nothing else releases a lock of a
 *       committed transaction; no timeout does.
 *   <li>Each group applies a tenant's transactions in the order of their commit numbers. So for
 *       every number, each group has a revision with exactly the transactions up to it.
 *   <li>An attempt waits for a lock only if it locks groups in the order of their ids with the home
 *       group last, and all keys of a group at once, so nothing deadlocks.
 *   <li>Intents, receipts and records never move: a move pauses a tenant only in a group that has
 *       none.
 * </ul>
 */
@NullMarked
package io.quorate.storage.data.commit;

import org.jspecify.annotations.NullMarked;
