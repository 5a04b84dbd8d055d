/** The cluster time, which nodes and gateways derive from the clocks of the voters of meta. */
@NullMarked
package io.quorate.proto.clock;

import org.jspecify.annotations.NullMarked;
