/**
 * How any part of a node reports a problem to operators: findings with remedies, and counts of
 * damaged files.
 */
package io.quorate.storage.platform.finding;
