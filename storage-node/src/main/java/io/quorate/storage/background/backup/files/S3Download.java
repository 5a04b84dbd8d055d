package io.quorate.storage.background.backup.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.util.function.Consumer;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;

/** A download that buffers one byte range of an object. Not thread-safe; blocks. */
final class S3Download implements SeekableByteChannel {
  private static final int READ_BYTES = 4 << 20;

  private final S3Connection connection;
  private final String key;
  private final long size;
  private byte[] piece = new byte[0];
  private long pieceStart;
  private long position;
  private boolean isOpen = true;

  S3Download(S3Connection connection, String key, long size) {
    this.connection = connection;
    this.key = key;
    this.size = size;
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    if (position >= size) {
      return -1;
    }
    if (position < pieceStart || position >= pieceStart + piece.length) {
      fetch();
    }
    int from = (int) (position - pieceStart);
    int length = Math.min(target.remaining(), piece.length - from);
    target.put(piece, from, length);
    position += length;
    return length;
  }

  private void fetch() throws IOException {
    String range = "bytes=%s-%s".formatted(position, Math.min(size, position + READ_BYTES) - 1);
    Consumer<GetObjectRequest.Builder> request =
        g -> g.bucket(connection.bucket()).key(key).range(range);
    piece = connection.call(key, s3 -> s3.getObjectAsBytes(request).asByteArrayUnsafe());
    pieceStart = position;
    if (piece.length == 0) {
      throw new IOException(connection.url(key) + " ends too early");
    }
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public SeekableByteChannel position(long next) {
    position = next;
    return this;
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  @Override
  public void close() {
    isOpen = false;
  }

  @Override
  public int write(ByteBuffer source) {
    throw new NonWritableChannelException();
  }

  @Override
  public SeekableByteChannel truncate(long length) {
    throw new NonWritableChannelException();
  }
}
