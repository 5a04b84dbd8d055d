package io.quorate.cli.kv;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorate.cli.ExitCode;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import java.time.Duration;
import picocli.CommandLine.Command;

/** {@code quorate kv ttl}. */
@Command(
    name = "ttl",
    header = "Show a key's remaining time to live.",
    description = {
      "Prints a time such as 4m30s, or \"no TTL\", and the key's lease if it has one. The JSON has",
      "expires_in_ms and lease where they apply. Exit code 3: there is no such key."
    },
    footer = {"  quorate kv ttl session/7", "  quorate kv ttl session/7 --json"})
final class TtlCommand extends KeyCommand {
  @Override
  public Integer call() {
    Entry.End end =
        client()
            .kv()
            .ttl(keys.bytes(key))
            .orElseThrow(() -> ErrorCode.NOT_FOUND.error("there is no such key"));
    print(RecordFormatter.withEnd(JsonNodeFactory.instance.objectNode(), end), json -> text(end));
    return ExitCode.OK;
  }

  static String text(Entry.End end) {
    String ttl = end.hasTtl() ? remaining(end.expiresInMs()) : "no TTL";
    return end.leaseId() == 0 ? ttl : ttl + "; attached to lease " + end.leaseId();
  }

  /** Rounds up to seconds, in a form that {@code kv expire} accepts. */
  private static String remaining(long ms) {
    Duration left = Duration.ofSeconds((ms + 999) / 1_000);
    return left.isZero()
        ? "0s"
        : part(left.toDays(), "d")
            + part(left.toHoursPart(), "h")
            + part(left.toMinutesPart(), "m")
            + part(left.toSecondsPart(), "s");
  }

  private static String part(long count, String unit) {
    return count == 0 ? "" : count + unit;
  }
}
