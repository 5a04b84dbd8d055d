/** Operations on single keys, before they are routed to a shard. */
package io.quorate.model.kv;
