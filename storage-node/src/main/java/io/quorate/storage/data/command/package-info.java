/**
 * Contents of the Raft log: commands, their results, and the entry that carries a batch of them.
 */
package io.quorate.storage.data.command;
