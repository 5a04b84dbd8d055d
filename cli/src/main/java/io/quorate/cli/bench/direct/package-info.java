/** Load sent directly to storage nodes: each key goes to its group's leader. */
package io.quorate.cli.bench.direct;
