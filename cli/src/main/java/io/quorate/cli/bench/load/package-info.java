/** The load loop, which starts operations on schedule, and the statistics of their outcomes. */
package io.quorate.cli.bench.load;
