/** Checkers of the events that watchers received. {@code WatchJudge} runs all of them. */
@NullMarked
package io.quorate.system.checker.watch;

import org.jspecify.annotations.NullMarked;
