/** Quorate's HTTP and gRPC APIs as targets of the load generator. */
package io.quorate.cli.bench.target;
