/** Files damaged while a node is down. */
@NullMarked
package io.quorate.system.fault.damage;

import org.jspecify.annotations.NullMarked;
