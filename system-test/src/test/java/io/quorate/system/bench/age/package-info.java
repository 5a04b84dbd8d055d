/** Long use of a store whose live data stays constant, and what it costs in each tenth. */
@NullMarked
package io.quorate.system.bench.age;

import org.jspecify.annotations.NullMarked;
