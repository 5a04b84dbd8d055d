package io.quorate.cli;

import io.quorate.proto.bytes.ByteCount;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a size argument: {@code 256}, {@code 4KiB}, {@code 10GiB}. */
public final class ByteSize implements ITypeConverter<Long> {
  @Override
  public Long convert(String text) {
    return ByteCount.parse(text)
        .orElseThrow(() ->
            new TypeConversionException(
                "\""
                    + text
                    + "\" is not a size such as 256, 4KiB or 1MiB"
                    + ByteCount.advice(text)));
  }
}
