/**
 * Bounds on what the clients of a server hold before they have signed in, and deadlines for their
 * unfinished requests. Vert.x has neither, so this package works on its Netty channels.
 */
@NullMarked
package io.quorate.runtime.guard;

import org.jspecify.annotations.NullMarked;
