/**
 * The lifecycle of this node's replicas: opening, scheduled snapshots, rebuilding after a failure,
 * closing and deleting. The {@code controller} decides which replicas the node has, and {@code
 * group} serves the requests to an open replica.
 */
package io.quorate.storage.data.replica;
