/**
 * The servers' side of gRPC: the internal methods, and the handling of public requests that
 * gateways and storage nodes share.
 */
package io.quorate.proto.rpc;
