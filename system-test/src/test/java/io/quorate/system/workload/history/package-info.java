/** The history of operations on single keys, and the client that records it. */
@NullMarked
package io.quorate.system.workload.history;

import org.jspecify.annotations.NullMarked;
