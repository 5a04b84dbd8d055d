/** Routing of a key to its shard and group, for gateways and storage nodes. */
package io.quorate.model.routing;
