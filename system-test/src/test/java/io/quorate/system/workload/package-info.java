/**
 * Load generators, and the recorders of what their clients observe. A workload never decides
 * whether a history is correct; the package {@code checker} does.
 *
 * <p>To add a workload, run its clients on {@code ClientThreads}, take its keys from {@code
 * LoadKeys}, and record each call with its start, its end and its result. Then start it in {@code
 * fault.StretchRun}, so that it runs under every fault. {@code transaction.TransactionLoad} is an
 * example.
 */
@NullMarked
package io.quorate.system.workload;

import org.jspecify.annotations.NullMarked;
