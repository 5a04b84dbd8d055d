/**
 * Checkers decide whether a recorded history meets a guarantee. They are pure functions that return
 * the violations, so they need no cluster.
 *
 * <p>To add a checker:
 *
 * <ol>
 *   <li>Write it with a unit test of small valid and invalid histories, like {@code RevisionOrder}.
 *   <li>Call it from {@code HistoryJudge}, so that every fault run applies it.
 *   <li>Plant a bug that only this checker finds; see {@code fault.planted}.
 * </ol>
 */
@NullMarked
package io.quorate.system.checker;

import org.jspecify.annotations.NullMarked;
