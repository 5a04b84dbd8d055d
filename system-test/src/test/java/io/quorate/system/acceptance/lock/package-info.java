/** Locks and elections on a real cluster: who holds, and who only believes so. */
@NullMarked
package io.quorate.system.acceptance.lock;

import org.jspecify.annotations.NullMarked;
