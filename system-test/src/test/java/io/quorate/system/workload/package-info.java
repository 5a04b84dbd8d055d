/** Clients that put a cluster under load and record what they observe. */
@NullMarked
package io.quorate.system.workload;

import org.jspecify.annotations.NullMarked;
