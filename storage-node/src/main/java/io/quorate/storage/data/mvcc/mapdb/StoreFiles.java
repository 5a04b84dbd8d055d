package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.MalformedException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Resolves the names of files that a store's own files list. */
final class StoreFiles {
  private StoreFiles() {}

  /** Rejects a name that points outside the directory. */
  static Path in(Path directory, String name) {
    try {
      Path file = directory.resolve(name);
      if (directory.normalize().equals(file.normalize().getParent())) {
        return file;
      }
    } catch (InvalidPathException e) {
      // An invalid name is rejected like a path outside the directory.
    }
    throw new MalformedException("invalid file name " + name);
  }
}
