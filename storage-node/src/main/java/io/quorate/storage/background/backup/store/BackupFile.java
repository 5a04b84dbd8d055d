package io.quorate.storage.background.backup.store;

import io.quorate.proto.bytes.Sha256;
import io.quorate.storage.platform.file.NewFile;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;

/** A file of a backup that is being written: encrypted, and then counted and hashed as stored. */
public final class BackupFile extends NewFile {
  private final NewFile file;
  private final MessageDigest digest = Sha256.digest();
  private final OutputStream content;
  private long size;

  BackupFile(NewFile file, Encryption encryption, String name, boolean needsMac)
      throws IOException {
    this.file = file;
    try {
      this.content = encryption.encrypt(new Stored(), name, needsMac);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Receives the stored bytes. Closing it does nothing: {@link #commit} finishes the file. */
  private final class Stored extends OutputStream {
    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      file.write(bytes, offset, length);
      digest.update(bytes, offset, length);
      size += length;
    }
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    content.write(bytes, offset, length);
  }

  @Override
  public void commit() throws IOException {
    content.close();
    file.commit();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /** The checksum of the whole file, once it is committed. */
  public byte[] sha256() {
    return digest.digest();
  }

  public long size() {
    return size;
  }
}
