/**
 * Replaces failed replicas, and spreads replicas and shards, without an operator. A
 * <i>relocation</i> takes a replica to another node, and a <i>move</i> takes shards to another
 * group. The public API calls both moves. All of it is pure.
 */
@NullMarked
package io.quorate.storage.control.autopilot;

import org.jspecify.annotations.NullMarked;
