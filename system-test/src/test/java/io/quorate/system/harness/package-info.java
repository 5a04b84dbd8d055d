/**
 * Starts and controls real Quorate processes, and gives tests simple clients for them. Most tests
 * use {@code SharedCluster}; a test that can leave its cluster unhealthy starts a {@code
 * DevCluster}.
 *
 * <p>Code belongs here if several packages need it and it knows nothing about what they test. Tests
 * wait with {@code Await}, not with a sleep.
 */
@NullMarked
package io.quorate.system.harness;

import org.jspecify.annotations.NullMarked;
