/**
 * Serves calls for Quorate's gRPC API and for etcd's API: framing, timeouts, flow control and
 * status. Each API adds its limits and its errors in subclasses of {@link
 * io.quorate.gateway.grpc.GrpcWire} and {@link io.quorate.gateway.grpc.CallResponse}.
 */
@NullMarked
package io.quorate.gateway.grpc;

import org.jspecify.annotations.NullMarked;
