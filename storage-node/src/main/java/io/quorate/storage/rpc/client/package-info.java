/** Clients of other nodes' internal services. */
package io.quorate.storage.rpc.client;
