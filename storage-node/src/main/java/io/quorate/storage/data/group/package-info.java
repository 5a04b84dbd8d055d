/** One replica's service: batched proposals, linearizable reads, and the group's housekeeping. */
package io.quorate.storage.data.group;
