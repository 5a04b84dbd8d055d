/**
 * The fake storage nodes of the gateway's tests, its benchmark and the browser tests. {@code
 * TestCluster} holds the catalog and the statuses, {@code FakeNodes} serves the unary methods from
 * it, and {@code FakeCluster} adds groups with keys and a gRPC port for each node.
 */
@NullMarked
package io.quorate.gateway.fake;

import org.jspecify.annotations.NullMarked;
