/**
 * The node's gRPC port, and what all services share: authentication, limits, the lifecycle of a
 * call, and errors. Services for gateways and other nodes are in {@code rpc.internal}, the public
 * API is in {@code rpc.api}, and calls to other nodes are in {@code rpc.client}.
 */
package io.quorate.storage.rpc;
