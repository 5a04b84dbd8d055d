/**
 * {@code quorate etcd migrate}: the move of a running etcd into a tenant.
 *
 * <p>{@code Migration} has the steps. {@code Mirror} keeps the {@code Target} equal to the {@code
 * Source} at one revision, {@code LeaseTransfer} adds the leases, and a {@code Fence} stops the
 * source's writes.
 *
 * <p>The tenant is written through Quorate's own API, whose idempotency keys make retries safe, and
 * which needs no second sign-in. Keys have no leases there until the switch, because etcd reports
 * no renewals, and an interrupted command could not repeat them.
 */
@NullMarked
package io.quorate.cli.etcd.migrate;

import org.jspecify.annotations.NullMarked;
