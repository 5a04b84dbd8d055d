/**
 * The deterministic state machine. {@code GroupStateMachine} receives log entries, and {@code
 * Applier} applies their commands by the classes of the subpackages.
 */
package io.quorate.storage.data.apply;
