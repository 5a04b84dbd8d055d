package io.quorate.cli.kv;

import io.quorate.proto.op.Condition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Mutually exclusive options for the precondition of a write. */
final class ConditionOptions {
  @Option(names = "--if-absent", description = "Only if the key does not exist.")
  boolean absent;

  @Option(names = "--if-present", description = "Only if the key exists.")
  boolean present;

  @Option(
      names = "--if-revision",
      paramLabel = "N",
      description = "Only if the key's revision is N.")
  @Nullable Long revision;

  /** Returns the condition; {@code given} is null if none of the options was given. */
  static Condition parse(@Nullable ConditionOptions given) {
    if (given == null) {
      return Condition.ALWAYS;
    }
    if (given.revision != null) {
      return ofRevision(given.revision);
    }
    return given.absent ? Condition.ABSENT : given.present ? Condition.EXISTS : Condition.ALWAYS;
  }

  /** Returns the condition of {@code --if-revision}, which may be absent. */
  static Condition ofRevision(@Nullable Long revision) {
    return revision == null ? Condition.ALWAYS : new Condition.Revisions(new long[] {revision});
  }
}
