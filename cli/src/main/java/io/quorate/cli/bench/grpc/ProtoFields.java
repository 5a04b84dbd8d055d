package io.quorate.cli.bench.grpc;

import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;

/** Writes protobuf fields directly into a request buffer. */
public final class ProtoFields {

  private ProtoFields() {}

  /** Writes the tag and length of a bytes field; the caller writes its content next. */
  public static void bytes(int field, int length, ByteBuf out) {
    varint((field << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED, out);
    varint(length, out);
  }

  public static void number(int field, int value, ByteBuf out) {
    varint((field << 3) | WireFormat.WIRETYPE_VARINT, out);
    varint(value, out);
  }

  private static void varint(int value, ByteBuf out) {
    int rest = value;
    while ((rest & ~0x7F) != 0) {
      out.writeByte((rest & 0x7F) | 0x80);
      rest >>>= 7;
    }
    out.writeByte(rest);
  }
}
