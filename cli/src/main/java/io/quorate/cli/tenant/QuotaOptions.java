package io.quorate.cli.tenant;

import io.quorate.cli.ByteSize;
import io.quorate.client.admin.StorageQuota;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The storage quota options of a tenant. */
final class QuotaOptions {
  @Option(
      names = "--max-bytes",
      paramLabel = "SIZE",
      converter = Limit.class,
      description = "Storage quota, such as 10GiB, or \"none\".")
  @Nullable Long maxBytes;

  @Option(
      names = "--max-keys",
      paramLabel = "N",
      converter = Limit.class,
      description = "Quota of keys, or \"none\".")
  @Nullable Long maxKeys;

  /** Parses a limit. "none" is returned as 0, and a literal 0 is rejected. */
  static final class Limit implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      if (text.equalsIgnoreCase("none")) {
        return 0L;
      }
      long limit = new ByteSize().convert(text);
      if (limit == 0) {
        throw new TypeConversionException("0 is not a limit; \"none\" removes it");
      }
      return limit;
    }
  }

  /** Returns the current quota with the given options applied; null if no limit remains. */
  @Nullable StorageQuota over(@Nullable StorageQuota present, @Nullable Integer warnPercent) {
    StorageQuota old = present == null ? new StorageQuota(null, null, null) : present;
    Long bytes = limit(maxBytes, old.maxBytes());
    Long keys = limit(maxKeys, old.maxKeys());
    Integer percent = warnPercent == null ? old.warnPercent() : warnPercent;
    return bytes == null && keys == null ? null : new StorageQuota(bytes, keys, percent);
  }

  private static @Nullable Long limit(@Nullable Long given, @Nullable Long present) {
    return given == null ? present : given == 0 ? null : given;
  }
}
