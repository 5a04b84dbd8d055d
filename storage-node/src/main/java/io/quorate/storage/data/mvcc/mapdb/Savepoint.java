package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.data.mvcc.Position;

/**
 * The state of a store's files at a published position, to which they are rolled back after a kill.
 *
 * <pre>
 *   7 × i64 position | tree's name | varint treeBytes | varint freeBytes
 *   varint listNumber | history file's name | varint historyBytes
 * </pre>
 *
 * @param tree the name of the tree's file
 * @param treeBytes the end of the space that MapDB has allocated; the rest of the file is zeros
 * @param freeBytes the free space within {@code treeBytes}
 * @param listNumber that of the {@link HistoryFileList} at that time
 * @param history the name of the active history file; empty if no file is active
 * @param historyBytes the end of that file's records
 */
record Savepoint(
    Position position,
    String tree,
    long treeBytes,
    long freeBytes,
    long listNumber,
    String history,
    int historyBytes) {
  static final int MAX_NAME_BYTES = 64;

  void write(ByteWriter out) {
    position.write(out);
    out.string(tree).varint(treeBytes).varint(freeBytes);
    out.varint(listNumber).string(history).varint(historyBytes);
  }

  static Savepoint read(ByteReader in) {
    return new Savepoint(
        Position.read(in),
        in.string("tree", MAX_NAME_BYTES),
        in.varint(),
        in.varint(),
        in.varint(),
        in.string("history", MAX_NAME_BYTES),
        in.boundedVarint("historyBytes", Integer.MAX_VALUE));
  }
}
