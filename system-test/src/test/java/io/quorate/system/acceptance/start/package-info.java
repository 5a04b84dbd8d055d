/** quorate dev: start, stop, start again. */
@NullMarked
package io.quorate.system.acceptance.start;

import org.jspecify.annotations.NullMarked;
