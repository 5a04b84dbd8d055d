/**
 * Health checks of a node, such as free disk space and stalled reads, and their results: findings
 * with remedies for operators, readiness, and the states that nodes report to the leader of {@code
 * meta}. The package {@code status} serves the results.
 */
package io.quorate.storage.cluster.health;
