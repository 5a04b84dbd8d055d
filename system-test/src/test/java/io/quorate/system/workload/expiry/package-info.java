/** Keys that end by themselves and with leases, under load, and the judgement of their ends. */
@NullMarked
package io.quorate.system.workload.expiry;

import org.jspecify.annotations.NullMarked;
