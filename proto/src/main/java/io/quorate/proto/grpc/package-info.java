/**
 * What every gRPC caller needs: the public methods, errors in trailers, and the search for a
 * leader.
 */
@NullMarked
package io.quorate.proto.grpc;

import org.jspecify.annotations.NullMarked;
