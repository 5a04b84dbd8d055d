/** The data API through a real gateway and real storage nodes. */
@NullMarked
package io.quorate.system.acceptance.api;

import org.jspecify.annotations.NullMarked;
