/** Streams between nodes for the messages of all Raft groups; independent of the Raft engine. */
package io.quorate.storage.data.raft.transport;
