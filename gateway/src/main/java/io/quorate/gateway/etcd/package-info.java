/**
 * etcd's v3 API for tenants with one shard. It translates to the operations, the batches and the
 * watches of the native API. gateway/DESIGN.md has the reasons for its decisions.
 */
@NullMarked
package io.quorate.gateway.etcd;

import org.jspecify.annotations.NullMarked;
