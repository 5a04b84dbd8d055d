/** The benchmark of large data: its records, its phases on both systems, and its tables. */
@NullMarked
package io.quorate.system.bench.large;

import org.jspecify.annotations.NullMarked;
