/** The gRPC services that only gateways and other nodes may call. */
package io.quorate.storage.rpc.internal;
