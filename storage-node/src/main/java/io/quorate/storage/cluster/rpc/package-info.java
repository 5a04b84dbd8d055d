/**
 * The node's gRPC port, and what all services share: authentication, limits, the lifecycle of a
 * call, and errors. Services for gateways and other nodes are in {@code service.internal}, the
 * public API is in {@code service.api}, and calls to other nodes are in {@code cluster.client}.
 */
package io.quorate.storage.cluster.rpc;
