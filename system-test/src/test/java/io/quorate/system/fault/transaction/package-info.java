/** Transactions over several groups on real processes, under faults, moves and upgrades. */
@NullMarked
package io.quorate.system.fault.transaction;

import org.jspecify.annotations.NullMarked;
