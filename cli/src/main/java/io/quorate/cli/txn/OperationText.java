package io.quorate.cli.txn;

import io.quorate.cli.txn.TxnLine.Word;
import io.quorate.client.Operations;

/** Parses an operation such as {@code put key "some text"}. */
final class OperationText {
  private static final String PREFIX = "--prefix";

  private OperationText() {}

  /** Reads an operation and adds it. */
  static void read(TxnLine line, Operations operations) throws TxnSyntaxException {
    Word name = line.word("an operation");
    switch (name.text()) {
      case "get" -> operations.get(line.key());
      case "put" -> operations.put(line.key(), line.operand("VALUE").bytes());
      case "append" -> operations.append(line.key(), line.operand("VALUE").bytes());
      case "increment" ->
          operations.increment(line.key(), line.atEnd() ? 1 : line.number(line.operand("N")));
      case "range" -> operations.range(line.operand("PREFIX").bytes(), Integer.MAX_VALUE);
      case "count" -> operations.range(line.operand("PREFIX").bytes(), 0);
      case "del", "delete" -> delete(line, operations);
      default ->
          throw line.error(
              name.start(),
              "unknown operation "
                  + name.shown()
                  + "; there are get, range, count, put, del, increment and append");
    }
  }

  /** Parses a delete; {@code --prefix} may precede or follow the operand. */
  private static void delete(TxnLine line, Operations operations) throws TxnSyntaxException {
    if (line.skip(PREFIX)) {
      operations.deletePrefix(line.operand("PREFIX").bytes());
      return;
    }
    byte[] key = line.key();
    if (line.skip(PREFIX)) {
      operations.deletePrefix(key);
    } else {
      operations.delete(key);
    }
  }
}
