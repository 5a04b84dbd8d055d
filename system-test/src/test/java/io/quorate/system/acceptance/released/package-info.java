/** Compatibility with the stored data of earlier releases. */
@NullMarked
package io.quorate.system.acceptance.released;

import org.jspecify.annotations.NullMarked;
