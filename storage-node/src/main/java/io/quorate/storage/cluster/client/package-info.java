/**
 * Clients of other nodes' internal services. {@code NodeAddresses} finds a node, {@code PeerClient}
 * makes the call, and the other classes decide when to call and how to retry.
 */
package io.quorate.storage.cluster.client;
