/** Routing of a key to its shard, group and leader, based on the catalog. */
package io.quorate.gateway.routing;
