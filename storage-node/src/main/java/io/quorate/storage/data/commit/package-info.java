/**
 * Two-phase commit of transactions whose keys are in several groups. DESIGN.md beside this package
 * has the reasons, and {@code data.apply.txn} applies the steps.
 *
 * <p>The group with a tenant's first shard is its <i>home group</i>. Its leader coordinates, and
 * the other groups of a transaction are its <i>participants</i>.
 *
 * <ol>
 *   <li><b>Prepare</b> goes to each participant in the order of the groups' ids. It stores an
 *       intent, which locks the keys, and votes what each branch would do.
 *   <li><b>Decide</b> applies the home group's part, and stores a commit record. This is the commit
 *       point, and its revision is the <i>commit number</i>.
 *   <li><b>Resolve</b> applies the intents in all participants. The client then gets the result.
 *   <li><b>Finish</b> replaces the record by the outcome for retries.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>An attempt without a record, which no coordinator runs, is aborted. A decide applies only
 *       in the term in which its attempt began, so no later decide can contradict that.
 *   <li>A record stays until all participants have resolved it. Nothing else releases a lock of a
 *       committed transaction; no timeout does.
 *   <li>Each group applies a tenant's transactions in the order of their commit numbers. So for
 *       every number, each group has a revision with exactly the transactions up to it.
 *   <li>All transactions of a tenant lock groups in the same order, and all keys of a group at
 *       once, so nothing deadlocks.
 *   <li>Intents and records never move: a move pauses a tenant only in a group that has none.
 * </ul>
 */
@NullMarked
package io.quorate.storage.data.commit;

import org.jspecify.annotations.NullMarked;
