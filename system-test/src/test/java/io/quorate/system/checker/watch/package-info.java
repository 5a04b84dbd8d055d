/** Checkers of the events that watchers received. */
@NullMarked
package io.quorate.system.checker.watch;

import org.jspecify.annotations.NullMarked;
