/** Cluster administration commands, for staff. */
package io.quorate.cli.cluster;
