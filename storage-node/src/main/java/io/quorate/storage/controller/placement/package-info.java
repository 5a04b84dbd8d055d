/** Pure rules that decide where replicas, shards and leaders go. */
package io.quorate.storage.controller.placement;
