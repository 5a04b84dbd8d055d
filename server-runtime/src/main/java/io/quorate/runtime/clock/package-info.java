/** The cluster time, which nodes and gateways derive from the clocks of the voters of meta. */
@NullMarked
package io.quorate.runtime.clock;

import org.jspecify.annotations.NullMarked;
