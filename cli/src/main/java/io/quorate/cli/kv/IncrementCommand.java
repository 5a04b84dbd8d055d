package io.quorate.cli.kv;

import io.quorate.cli.ExitCode;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.Counted;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate kv increment}. */
@Command(
    name = "increment",
    header = "Add to a counter.",
    description = {
      "Prints the new value. A counter is a decimal integer of 64 bits; an absent key counts",
      "as 0. Exit code 6: the value is not a counter, the sum exceeds 64 bits, or the",
      "condition does not hold."
    },
    footer = {
      "  quorate kv increment visits",
      "  quorate kv increment stock/apples -5",
      "  quorate kv increment visits 10 --json"
    })
final class IncrementCommand extends KeyCommand {
  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "N",
      defaultValue = "1",
      description = "How much to add; may be negative (default: ${DEFAULT-VALUE}).")
  long by;

  @ArgGroup @Nullable ConditionOptions condition;

  @Override
  public Integer call() {
    Kv kv = client().kv();
    byte[] name = keys.bytes(key);
    try {
      Counted counted = kv.increment(name, by, ConditionOptions.parse(condition));
      print(RecordFormatter.json(counted), json -> json.path("value").asText());
      return ExitCode.OK;
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.NOT_A_COUNTER) {
        throw e;
      }
      throw kv.get(name).map(present -> explained(e, present)).orElse(e);
    }
  }

  /** Adds the escaped value to the error: a trailing newline is invisible in {@code kv get}. */
  private QuorateException explained(QuorateException refusal, KeyValue present) {
    return refusal
        .code()
        .error(
            "%s: \"%s\". To replace it: quorate kv put %s 0"
                .formatted(
                    refusal.detail(), RecordFormatter.shortText(present.requireValue()), key),
            refusal.getCause());
  }
}
