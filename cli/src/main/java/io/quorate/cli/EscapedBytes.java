package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.proto.bytes.ControlCharacters;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;

/**
 * Decodes bytes as UTF-8, and passes them on with their control characters escaped. Not
 * thread-safe.
 */
final class EscapedBytes extends OutputStream {
  private final PrintStream stream;
  private final CharsetDecoder decoder =
      UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);

  /** The first bytes of a character that the next write completes. */
  private ByteBuffer pending = ByteBuffer.allocate(0);

  EscapedBytes(PrintStream stream) {
    this.stream = stream;
  }

  @Override
  public void write(int next) {
    write(new byte[] {(byte) next}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    pending =
        ByteBuffer.allocate(pending.remaining() + length)
            .put(pending)
            .put(bytes, offset, length)
            .flip();
    CharBuffer text = CharBuffer.allocate(pending.remaining());
    decoder.decode(pending, text, false);
    stream.print(ControlCharacters.escapeKeepingLayout(text.flip().toString()));
  }
}
