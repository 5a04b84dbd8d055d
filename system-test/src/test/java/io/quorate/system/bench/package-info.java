/**
 * The benchmarks of {@code system-test/bench}, and what they measure with.
 *
 * <p>To add a benchmark, write one class that extends {@code Benchmark}, and add one line to the
 * subcommands of {@code Benchmarks}. The class's annotations are its options and its help. It
 * measures with {@code MeasuringLoop}. {@code ReplacementBench} is a short example. A new load for
 * the comparisons with etcd and with a commit is one constant of {@code ComparedLoad}.
 */
@NullMarked
package io.quorate.system.bench;

import org.jspecify.annotations.NullMarked;
