package io.quorate.cli.job;

import io.quorate.client.admin.JobInfo;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The priority of the job that a command starts. */
public final class PriorityOption {
  @Option(
      names = "--priority",
      paramLabel = "PRIORITY",
      converter = Name.class,
      description =
          "low spares requests and takes longer; high never pauses for them (default: normal).")
  public @Nullable String name;

  /** Rejects an unknown priority before the command asks for a confirmation. */
  static final class Name implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      String name = text.toLowerCase(Locale.ROOT);
      if (!JobInfo.PRIORITIES.contains(name)) {
        throw new TypeConversionException("choose low, normal or high");
      }
      return name;
    }
  }
}
