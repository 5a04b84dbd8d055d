/** The launcher, and the start, stop and restart of processes. */
@NullMarked
package io.quorate.system.acceptance.start;

import org.jspecify.annotations.NullMarked;
