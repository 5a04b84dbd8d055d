/**
 * The SOFAJRaft adapter for {@code io.quorate.storage.data.raft}; no other package imports JRaft.
 */
package io.quorate.storage.data.raft.jraft;
