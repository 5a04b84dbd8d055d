/** The workload of keys with TTLs and of leases, and its history. */
@NullMarked
package io.quorate.system.workload.expiry;

import org.jspecify.annotations.NullMarked;
