/** Converts the Raft log of earlier releases. The only package that imports RocksDB. */
@NullMarked
package io.quorate.storage.raft.log.legacy;

import org.jspecify.annotations.NullMarked;
