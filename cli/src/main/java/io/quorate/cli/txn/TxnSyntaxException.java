package io.quorate.cli.txn;

/** A syntax error in the text of a transaction, with its position. */
final class TxnSyntaxException extends Exception {
  /**
   * Creates an error at a position.
   *
   * @param line 1-based
   * @param column 1-based, in code points
   */
  TxnSyntaxException(int line, int column, String message) {
    super("line " + line + ", column " + column + ": " + message);
  }
}
