/** Watchers of the other workloads' keys, and the history of their events. */
@NullMarked
package io.quorate.system.workload.watch;

import org.jspecify.annotations.NullMarked;
