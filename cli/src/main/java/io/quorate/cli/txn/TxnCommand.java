package io.quorate.cli.txn;

import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultCommand;
import io.quorate.client.Kv;
import io.quorate.client.Transaction;
import io.quorate.client.TransactionResult;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate kv txn}. */
@Command(
    name = "txn",
    header = "Run a transaction: compare keys, then change them atomically.",
    description = {
      "If all comparisons hold, the success requests run, otherwise the failure requests. They",
      "are applied atomically. A transaction can use any keys of the tenant. Exit code 6: a",
      "comparison did not hold.",
      "",
      "A transaction is text, or the JSON of POST /v1/txn. The text has three parts, each of which",
      "may be empty and ends at an empty line: comparisons, success requests, failure requests.",
      "",
      "  Comparisons  value(KEY) = TEXT, number(KEY) = N, exists(KEY) = true, version(KEY) = N,",
      "               create(KEY) = N, mod(KEY) = N, lease(KEY) = ID, count(PREFIX) = N,",
      "               digest(PREFIX) = HEX; operators: = != < <= > >=",
      "  Requests     get KEY, put KEY VALUE, append KEY VALUE, increment KEY [N], del KEY,",
      "               del --prefix PREFIX, range PREFIX, count PREFIX, expire KEY TIME, persist KEY",
      "",
      "value compares bytes, so 9 is above 10. number compares integers, and counts an absent key",
      "as 0. range prints a digest, which changes when a key is written, added or deleted.",
      "",
      "Words with spaces need quotes, single or double; outside of single quotes \\n"
          + ", \\r"
          + ", \\t and \\xHH",
      "are escapes, and a backslash quotes any other character. Lines that begin with # are",
      "comments."
    },
    footer = {
      "  quorate kv txn transfer.txn",
      "  quorate kv txn transfer.json -o jsonl",
      "  printf 'exists(lock) = false\\n\\nput lock me\\n' | quorate kv txn && ./deploy",
      "",
      "A file that transfers 10 if the balance covers it:",
      "  number(users/ada/balance) >= 10",
      "",
      "  increment users/ada/balance -10",
      "  increment users/bob/balance 10",
      "",
      "  get users/ada/balance"
    })
public final class TxnCommand extends ResultCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description =
          "The file, or - for standard input (default: standard input; a prompt at a terminal).")
  @Nullable String file;

  /** It changes nothing, because a failed comparison always sets the exit code. */
  @Option(names = "--exit-code", hidden = true)
  boolean exitCode;

  @Override
  public Integer call() throws IOException {
    // Resolve the context first, so that a missing login fails before the user types any input.
    Kv kv = client().kv();
    Transaction transaction = TxnInput.read(shell, file);
    TransactionResult result = kv.commit(transaction);
    TxnReport report = new TxnReport(transaction, result);
    if (report.ordersDigitsAsBytes()) {
      shell.say("warning: value compares bytes, so 9 is above 10; use number to compare integers");
    }
    print(report.json(), json -> report.text());
    return result.succeeded() ? ExitCode.OK : ExitCode.CONFLICT;
  }
}
