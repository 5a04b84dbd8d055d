/** Locks and elections: FIFO queues of keys that are attached to leases. */
package io.quorate.gateway.lock;
