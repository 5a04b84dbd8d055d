/** Process configuration: one file plus environment variables, typed and strictly validated. */
@NullMarked
package io.quorate.runtime.settings;

import org.jspecify.annotations.NullMarked;
