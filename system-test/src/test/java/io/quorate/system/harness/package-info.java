/** A real cluster of processes, and what tests may do to it. */
@NullMarked
package io.quorate.system.harness;

import org.jspecify.annotations.NullMarked;
