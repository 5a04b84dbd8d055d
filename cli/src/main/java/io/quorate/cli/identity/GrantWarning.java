package io.quorate.cli.identity;

import io.quorate.cli.UsageChecks;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.admin.GrantInfo;
import java.util.Optional;

/** Points out a grant of a role that probably gives less or more than its author meant. */
public final class GrantWarning {
  private GrantWarning() {}

  /**
   * The warning for a grant that was written as a prefix or a range.
   *
   * @param allKeys how to grant all keys explicitly
   * @throws io.quorate.cli.CliException if the grant covers all keys, as with an unset variable
   */
  public static Optional<String> of(GrantInfo grant, String allKeys) {
    if (!grant.isPrefix()) {
      return Optional.empty();
    }
    String prefix = RecordFormatter.text(grant.start());
    UsageChecks.check(
        grant.start().length > 0,
        "an empty prefix or range would grant all keys; if you mean that, use " + allKeys);
    if (!prefix.contains("*")) {
      return Optional.empty();
    }
    String before = prefix.substring(0, prefix.indexOf('*'));
    return Optional.of(
        "the * in the prefix %s is no wildcard, and matches only a * in a key; %s"
            .formatted(
                prefix,
                before.isEmpty()
                    ? allKeys + " grants all keys"
                    : "the prefix " + before + " grants all keys that begin with it"));
  }
}
