package io.quorate.client;

import java.io.ByteArrayOutputStream;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;

/** A growable byte buffer whose writes throw no checked exception. */
public final class ByteSink extends ByteArrayOutputStream {
  public ByteSink(int initialCapacity) {
    super(initialCapacity);
  }

  public void clear() {
    reset();
  }

  @Override
  public void write(byte[] from) {
    writeBytes(from);
  }

  BodyPublisher publisher() {
    return BodyPublishers.ofByteArray(buf, 0, count);
  }
}
