package io.quorate.cli.kv;

import io.quorate.cli.SelectorOptions;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects keys by a prefix or by a range. */
final class RangeOptions extends KeyOption {
  @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only keys with this prefix.")
  @Nullable String prefix;

  @Option(names = "--start", paramLabel = "KEY", description = "First key, inclusive.")
  @Nullable String start;

  @Option(names = "--end", paramLabel = "KEY", description = "Last key, exclusive.")
  @Nullable String end;

  boolean isRange() {
    return start != null || end != null;
  }

  /** Builds a request for the selected keys; a bound that is not given is empty. */
  <T> T select(Function<byte[], T> ofPrefix, BiFunction<byte[], byte[], T> ofRange) {
    SelectorOptions.checkPrefix(prefix, "omit it");
    return prefix != null ? ofPrefix.apply(bytes(prefix)) : ofRange.apply(bound(start), bound(end));
  }

  private byte[] bound(@Nullable String text) {
    return text == null ? new byte[0] : bytes(text);
  }
}
