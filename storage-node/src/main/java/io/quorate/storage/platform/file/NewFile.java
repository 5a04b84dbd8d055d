package io.quorate.storage.platform.file;

import java.io.IOException;
import java.io.OutputStream;

/**
 * A file that is written atomically: it appears complete on {@link #commit}, or not at all. Not
 * thread-safe.
 */
public abstract class NewFile extends OutputStream {
  /** Makes the file durable under its name, replacing any existing file. */
  public abstract void commit() throws IOException;

  /** Without a commit, removes what was written. */
  @Override
  public abstract void close() throws IOException;

  @Override
  public final void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public abstract void write(byte[] bytes, int offset, int length) throws IOException;
}
