/** The SOFAJRaft adapter for {@code io.quorate.storage.raft}; no other package imports JRaft. */
package io.quorate.storage.raft.jraft;
