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
      "are applied atomically, at one revision. All keys must be in one shard; keys that contain",
      "the same {tag} always are.",
      "",
      "A transaction is text, or the JSON of POST /v1/txn. The text has three parts, each of which",
      "may be empty and ends at an empty line: comparisons, success requests, failure requests.",
      "",
      "  Comparisons  value(KEY) = TEXT, exists(KEY) = true, version(KEY) = N,",
      "               create(KEY) = N, mod(KEY) = N, lease(KEY) = ID; operators: = != < <= > >=",
      "  Requests     get KEY, put KEY VALUE, append KEY VALUE, increment KEY [N], del KEY,",
      "               del --prefix PREFIX",
      "",
      "Words with spaces need quotes, single or double; outside of single quotes \\n"
          + ", \\r"
          + ", \\t and \\xHH",
      "are escapes, and a backslash quotes any other character. Lines that begin with # are",
      "comments."
    },
    footer = {
      "  quorate kv txn order.txn",
      "  quorate kv txn order.json -o jsonl",
      "  printf 'exists(lock) = false\\n\\nput lock me\\n' | quorate kv txn --exit-code",
      "",
      "A file that pays an order once:",
      "  value(\"{order-7}/state\") = \"open\"",
      "",
      "  put {order-7}/state paid",
      "  increment {order-7}/payments",
      "",
      "  get {order-7}/state"
    })
public final class TxnCommand extends ResultCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description =
          "The file, or - for standard input (default: standard input; a prompt at a terminal).")
  @Nullable String file;

  @Option(names = "--exit-code", description = "Exit with 6 when a comparison did not hold.")
  boolean exitCode;

  @Override
  public Integer call() throws IOException {
    // Resolve the context first, so that a missing login fails before the user types any input.
    Kv kv = client().kv();
    Transaction transaction = TxnInput.read(shell, file);
    TransactionResult result = kv.commit(transaction);
    TxnReport report = new TxnReport(transaction, result);
    print(report.json(), json -> report.text());
    return exitCode && !result.succeeded() ? ExitCode.CONFLICT : ExitCode.OK;
  }
}
