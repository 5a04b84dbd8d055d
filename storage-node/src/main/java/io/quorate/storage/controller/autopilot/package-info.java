/** Replaces dead nodes and spreads replicas without an operator. All of it is pure. */
@NullMarked
package io.quorate.storage.controller.autopilot;

import org.jspecify.annotations.NullMarked;
