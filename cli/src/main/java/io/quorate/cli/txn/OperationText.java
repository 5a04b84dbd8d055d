package io.quorate.cli.txn;

import io.quorate.cli.TimeSpanArgument;
import io.quorate.cli.txn.TxnLine.Word;
import io.quorate.client.Operations;
import java.time.Duration;
import picocli.CommandLine.TypeConversionException;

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
      case "expire" -> operations.expire(line.key(), ttl(line));
      case "persist" -> operations.persist(line.key());
      case "range" -> operations.range(line.operand("PREFIX").bytes(), Integer.MAX_VALUE);
      case "count" -> operations.range(line.operand("PREFIX").bytes(), 0);
      case "del", "delete" -> delete(line, operations);
      default ->
          throw line.error(
              name.start(),
              "unknown operation "
                  + name.shown()
                  + "; there are get, range, count, put, del, increment, append, expire and persist");
    }
  }

  private static Duration ttl(TxnLine line) throws TxnSyntaxException {
    Word time = line.operand("TIME");
    try {
      return new TimeSpanArgument().convert(time.text());
    } catch (TypeConversionException e) {
      throw line.error(time.start(), "expected a duration such as 30s, not " + time.shown());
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
