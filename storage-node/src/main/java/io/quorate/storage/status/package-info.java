/** What a node reports about itself to probes, operators and the leader of meta. */
package io.quorate.storage.status;
