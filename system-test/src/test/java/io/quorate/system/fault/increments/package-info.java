/** Increments that are sent again after every kind of kill: each must count once. */
@NullMarked
package io.quorate.system.fault.increments;

import org.jspecify.annotations.NullMarked;
