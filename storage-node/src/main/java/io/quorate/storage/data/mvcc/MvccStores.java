package io.quorate.storage.data.mvcc;

import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Opens and rebuilds stores of one engine. Each store has a directory of its own. */
public interface MvccStores {

  /**
   * Opens the store that a clean shutdown left. Empty when there is none, or it cannot be trusted:
   * not closed cleanly, incomplete, or of another format. Damaged records are found later, when
   * they are read.
   */
  Optional<MvccStore> openTrusted(Path directory);

  /**
   * Opens the store of a killed process at the position that it published last. Empty when that is
   * not possible, as after a restart of the machine. The files were never synced, so the caller
   * must compare the keys with the position's checksum.
   */
  Optional<MvccStore> rollBack(Path directory);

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
