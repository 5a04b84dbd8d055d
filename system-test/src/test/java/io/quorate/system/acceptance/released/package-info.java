/** Compatibility with the stored data and the client programs of earlier releases. */
@NullMarked
package io.quorate.system.acceptance.released;

import org.jspecify.annotations.NullMarked;
