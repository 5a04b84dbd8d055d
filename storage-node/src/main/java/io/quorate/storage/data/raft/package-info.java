/** The interface (port) of the consensus engine: a group's replica and its state machine. */
package io.quorate.storage.data.raft;
