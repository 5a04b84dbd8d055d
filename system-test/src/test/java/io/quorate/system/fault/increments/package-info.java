/**
 * Checks that increments count exactly once while leaders, gateways and client processes are
 * killed.
 */
@NullMarked
package io.quorate.system.fault.increments;

import org.jspecify.annotations.NullMarked;
