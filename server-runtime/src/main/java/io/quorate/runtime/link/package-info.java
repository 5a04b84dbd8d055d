/** Finds the nodes that a server can't reach, and sends its calls to them through other nodes. */
@NullMarked
package io.quorate.runtime.link;

import org.jspecify.annotations.NullMarked;
