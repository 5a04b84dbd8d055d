package io.quorate.cli.txn;

import io.quorate.client.Comparisons;
import io.quorate.client.Operations;
import io.quorate.client.Transaction;
import io.quorate.proto.error.QuorateException;

/**
 * Parser of the etcdctl-style transaction text: comparisons, success requests and failure requests,
 * each part ended by an empty line. It takes one line at a time, to support interactive prompts.
 * Not thread-safe.
 */
final class TxnText {
  /** The part of the transaction that the next line belongs to. */
  enum Part {
    COMPARES("compares:"),
    SUCCESS("success requests (get, put, del, increment, append):"),
    FAILURE("failure requests (get, put, del, increment, append):"),
    END("");

    final String prompt;

    Part(String prompt) {
      this.prompt = prompt;
    }
  }

  private final Comparisons comparisons = Transaction.when();

  /** The operations builder; replaced once all comparisons are read. */
  private Operations operations = comparisons.then();

  private Part part = Part.COMPARES;
  private int lines;

  /** Parses a complete text. */
  static Transaction parse(String text) throws TxnSyntaxException {
    TxnText reader = new TxnText();
    for (String line : text.split("\n", -1)) {
      reader.line(line);
    }
    return reader.transaction();
  }

  Part part() {
    return part;
  }

  /** Parses the next line, given without its line terminator. */
  void line(String text) throws TxnSyntaxException {
    TxnLine line = new TxnLine(++lines, text);
    if (line.isComment()) {
      return;
    }
    if (line.atEnd()) {
      endPart();
      return;
    }
    int start = line.next();
    try {
      switch (part) {
        case COMPARES -> ComparisonText.read(line, comparisons);
        case SUCCESS, FAILURE -> OperationText.read(line, operations);
        case END ->
            throw line.error(start, "unexpected text: an empty line ended the failure requests");
      }
    } catch (QuorateException e) {
      throw line.error(start, e.detail());
    }
    line.expectEnd();
  }

  /** Builds the transaction from the lines parsed so far. */
  Transaction transaction() {
    return (part == Part.COMPARES ? comparisons.then() : operations).build();
  }

  private void endPart() {
    switch (part) {
      case COMPARES -> {
        operations = comparisons.then();
        part = Part.SUCCESS;
      }
      case SUCCESS -> {
        operations = operations.otherwise();
        part = Part.FAILURE;
      }
      case FAILURE, END -> part = Part.END;
    }
  }
}
