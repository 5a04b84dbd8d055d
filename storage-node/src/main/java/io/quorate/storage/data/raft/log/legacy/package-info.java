/** Converts the Raft log of earlier releases. The only package that imports RocksDB. */
@NullMarked
package io.quorate.storage.data.raft.log.legacy;

import org.jspecify.annotations.NullMarked;
