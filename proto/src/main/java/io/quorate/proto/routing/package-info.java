/** Routing of a key to its shard, group and leader, for gateways, storage nodes and clients. */
package io.quorate.proto.routing;
