/** Costly loads of one tenant: their effect on another, and their rates alone and in overload. */
@NullMarked
package io.quorate.system.bench.neighbours;

import org.jspecify.annotations.NullMarked;
