/** The lifecycle of this node's replicas: open, snapshot, rebuild, close and delete. */
package io.quorate.storage.replica;
