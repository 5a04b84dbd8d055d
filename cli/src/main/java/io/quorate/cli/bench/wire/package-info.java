/** The load generator's TCP and TLS connections, which reconnect automatically. */
package io.quorate.cli.bench.wire;
