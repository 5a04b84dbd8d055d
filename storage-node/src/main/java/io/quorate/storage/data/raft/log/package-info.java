/**
 * The logs and votes of all Raft groups of a node, in shared segment files, and the watermarks that
 * detect damage. Independent of the Raft engine.
 */
package io.quorate.storage.data.raft.log;
