package io.quorate.storage.data.apply.saving;

import java.io.IOException;

/** A file was not written, because it would have taken the last of its disk. */
public final class DiskExhaustedException extends IOException {
  public DiskExhaustedException() {
    super("disk full; free some space and retry");
  }
}
