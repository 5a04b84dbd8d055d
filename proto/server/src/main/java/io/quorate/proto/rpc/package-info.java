/** The gRPC methods between servers, and the conversion of records to messages. */
@NullMarked
package io.quorate.proto.rpc;

import org.jspecify.annotations.NullMarked;
