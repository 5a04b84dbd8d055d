/** The serving side of gRPC: keepalive, graceful shutdown, reflection and coalesced flushes. */
@NullMarked
package io.quorate.runtime.grpc;

import org.jspecify.annotations.NullMarked;
