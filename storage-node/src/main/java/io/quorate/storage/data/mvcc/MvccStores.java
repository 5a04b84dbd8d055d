package io.quorate.storage.data.mvcc;

import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Opens and rebuilds stores of one engine. Each store has a directory of its own. */
public interface MvccStores {

  /**
   * Opens a store at its last checkpoint, however its process has ended. Empty if it has none, or
   * if that is damaged or of another format. Damaged records are found later, when they are read.
   */
  Optional<MvccStore> open(Path directory);

  /** The size of a store of an earlier release, which can't be opened; otherwise 0. */
  long earlierFormatBytes(Path directory);

  /** Makes an empty store, removing whatever the directory held. */
  MvccStore create(Path directory);

  /**
   * Makes a store with the given content, removing whatever the directory held.
   *
   * @param rows ascending by key; versions newest first
   */
  MvccStore load(Path directory, Position position, Iterator<Row> rows);

  /**
   * A key with its versions, newest first; the newest may be a tombstone. A key with a large
   * history is split into consecutive rows.
   */
  record Row(byte[] key, List<Version> versions) {}
}
