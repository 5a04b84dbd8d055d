/**
 * Moves shards between groups while they serve. The leader of {@code meta} drives a two-phase
 * commit:
 *
 * <ol>
 *   <li>The target stages the source's keys and then their changes, through its own log.
 *   <li>The source <i>freezes</i>. The target stages the rest, compares digests and <i>seals</i>.
 *       Both groups now reject the tenant's requests as stale, and gateways retry them.
 *   <li>One catalog transaction commits the move with the new route, or aborts it. Nothing else
 *       ends the pause.
 *   <li>Both groups apply the decision. The group that does not own the shards deletes their rows,
 *       which stay readable in its history.
 * </ol>
 *
 * <p>All state is in the two groups and in the catalog, so any later leader can continue.
 */
package io.quorate.storage.move;
