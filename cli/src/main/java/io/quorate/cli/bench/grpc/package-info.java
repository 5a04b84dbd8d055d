/** Load over gRPC: many concurrent calls on each HTTP/2 connection. */
package io.quorate.cli.bench.grpc;
