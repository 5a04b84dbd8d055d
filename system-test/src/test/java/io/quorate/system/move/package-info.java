/** Moves of shards between groups, on real processes. */
package io.quorate.system.move;
