/**
 * Sets up a machine and keeps its certificates current: {@code quorate init}, {@code join} and
 * {@code machine}. These commands run as root, write the servers' ordinary files, and use systemd.
 * Each step can be repeated, and {@link io.quorate.cli.machine.MachineState} records those that
 * must not be. SECURITY.md has the protocol.
 */
package io.quorate.cli.machine;
