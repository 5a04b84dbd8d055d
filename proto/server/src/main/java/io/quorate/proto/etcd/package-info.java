/**
 * etcd's snapshot file, in both directions: a bbolt database, followed by its SHA-256. Gateways and
 * the CLI write it, and the CLI imports it.
 */
@NullMarked
package io.quorate.proto.etcd;

import org.jspecify.annotations.NullMarked;
