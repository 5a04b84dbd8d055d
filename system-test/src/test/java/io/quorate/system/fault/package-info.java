/**
 * Tests that break a loaded cluster and then check the clients' history. {@code FaultRun} is the
 * driver behind {@code FaultIT} and {@code system-test/fault soak}.
 *
 * <p>A new fault for that driver belongs in {@code fault.inject}. A test that needs its own
 * sequence of faults and its own assertions belongs here, or in the subpackage of its subject.
 */
@NullMarked
package io.quorate.system.fault;

import org.jspecify.annotations.NullMarked;
