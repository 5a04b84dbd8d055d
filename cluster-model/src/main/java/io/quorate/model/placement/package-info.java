/**
 * Rules that decide where replicas, shards and leaders go. They are pure functions, without I/O or
 * clocks, and their callers carry out the decisions. A new balancing or placement rule belongs
 * here. Only servers use this package.
 */
@NullMarked
package io.quorate.model.placement;

import org.jspecify.annotations.NullMarked;
