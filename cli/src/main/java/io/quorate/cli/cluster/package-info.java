/** The command {@code cluster}: health, leaders, moves, restarts and diagnostics. */
package io.quorate.cli.cluster;
