/** CPU time by layer of the servers, from the stacks that a profiler saw. */
@NullMarked
package io.quorate.system.bench.profile;

import org.jspecify.annotations.NullMarked;
