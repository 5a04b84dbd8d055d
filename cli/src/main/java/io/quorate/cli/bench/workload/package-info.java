/** Workloads: the operations, keys and values of a load test. No I/O. */
package io.quorate.cli.bench.workload;
