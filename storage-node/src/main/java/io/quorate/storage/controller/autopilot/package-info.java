/**
 * Replaces failed replicas, and spreads replicas and shards, without an operator. All of it is
 * pure.
 */
@NullMarked
package io.quorate.storage.controller.autopilot;

import org.jspecify.annotations.NullMarked;
