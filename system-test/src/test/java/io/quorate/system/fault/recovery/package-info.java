/**
 * The model-based recovery test: seeded sequences of faults, backups, restores and reverts on real
 * processes, and a judge without I/O that compares each reported success with the recorded history.
 */
@NullMarked
package io.quorate.system.fault.recovery;

import org.jspecify.annotations.NullMarked;
