package io.quorate.cli.txn;

import io.quorate.cli.txn.TxnLine.Word;
import io.quorate.client.Comparisons;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.RangeDigest;

/** Parses a comparison such as {@code version("key") >= 3}. */
final class ComparisonText {
  private ComparisonText() {}

  /** Reads a comparison and adds it. */
  static void read(TxnLine line, Comparisons comparisons) throws TxnSyntaxException {
    int start = line.next();
    String field = line.take(Character::isLetter);
    switch (field) {
      case "value", "number", "version", "create", "mod", "lease", "exists", "count", "digest" ->
          line.expect('(');
      default ->
          throw line.error(
              start,
              "expected a comparison: value, number, version, create, mod, lease, exists, count or digest, as in"
                  + " value(\"key\") = \"text\"; an empty line ends the comparisons");
    }
    byte[] key = field.equals("count") || field.equals("digest") ? line.prefix(")") : line.key(")");
    line.expect(')');
    int operator = line.next();
    Relation relation = Relation.ofSymbol(line.take(c -> "=!<>".indexOf(c) >= 0));
    if (relation == null) {
      throw line.error(operator, "expected =, !=, <, <=, > or >=");
    }
    Word right = line.word("what to compare with");
    switch (field) {
      case "value" -> comparisons.value(key, relation, right.bytes());
      case "number" -> comparisons.number(key, relation, line.number(right));
      case "count" -> comparisons.count(KeyRange.ofPrefix(key), relation, number(line, right));
      case "digest" ->
          comparisons.digest(KeyRange.ofPrefix(key), relation, RangeDigest.parse(right.text()));
      case "version" -> comparisons.version(key, relation, number(line, right));
      case "create" -> comparisons.createRevision(key, relation, number(line, right));
      case "mod" -> comparisons.modRevision(key, relation, number(line, right));
      case "lease" -> comparisons.lease(key, relation, number(line, right));
      default -> {
        if (relation != Relation.EQUAL && relation != Relation.NOT_EQUAL) {
          throw line.error(operator, "exists can only be compared with = or !=");
        }
        if (flag(line, right) == (relation == Relation.EQUAL)) {
          comparisons.exists(key);
        } else {
          comparisons.absent(key);
        }
      }
    }
  }

  private static long number(TxnLine line, Word word) throws TxnSyntaxException {
    long number = line.number(word);
    if (number < 0) {
      throw line.error(word.start(), "the number must not be negative");
    }
    return number;
  }

  private static boolean flag(TxnLine line, Word word) throws TxnSyntaxException {
    return switch (word.text()) {
      case "true" -> true;
      case "false" -> false;
      default -> throw line.error(word.start(), "expected true or false, not " + word.shown());
    };
  }
}
