/**
 * The tables that commands change: keys, expirations, leases, deduplicated requests and the records
 * of moves.
 */
package io.quorate.storage.data.apply.write;
