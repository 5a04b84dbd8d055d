/** The calls of etcd's API over its two transports, gRPC and JSON, and its errors. */
@NullMarked
package io.quorate.gateway.etcd.rpc;

import org.jspecify.annotations.NullMarked;
