/**
 * The public gRPC API on a storage node, for clients that bypass the gateway: the services {@code
 * Kv}, {@code Watch} and {@code Lease} of {@code quorate.v1}, and the standard gRPC health check.
 */
package io.quorate.storage.service.api;
