package io.quorate.gateway.kv;

import io.quorate.gateway.json.StrictJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Compare.Field;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.RangeDigest;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads one comparison of a transaction: a key or a range, one target, and how the two relate. */
final class ComparisonReader {
  private static final String TARGETS =
      "value, number, version, create_revision, mod_revision, lease, exists, count, digest";

  /** The key, or the bounds of the range. */
  private final OperationMembers subject = new OperationMembers();

  private Relation relation = Relation.EQUAL;
  private @Nullable String target;
  private byte[] value = new byte[0];
  private long number;
  private boolean exists;

  private ComparisonReader() {}

  static Compare read(StrictJson json) throws IOException {
    ComparisonReader reader = new ComparisonReader();
    json.object(name -> reader.member(name, json));
    return reader.comparison();
  }

  private Compare comparison() {
    if (target == null) {
      throw subject.hasKey() || subject.hasRange()
          ? invalid("it needs one of " + TARGETS)
          : noKey();
    }
    return switch (target) {
      case "value" -> new Compare.OfValue(key(), relation, value);
      case "number" -> new Compare.OfCounter(key(), relation, number);
      case "exists" -> Compare.existence(key(), relation, exists);
      case "version" -> new Compare.OfNumber(key(), Field.VERSION, relation, number);
      case "create_revision" ->
          new Compare.OfNumber(key(), Field.CREATE_REVISION, relation, number);
      case "mod_revision" -> new Compare.OfNumber(key(), Field.MOD_REVISION, relation, number);
      case "count" -> ofRange(Compare.Sum.COUNT);
      case "digest" -> ofRange(Compare.Sum.DIGEST);
      default -> new Compare.OfNumber(key(), Field.LEASE, relation, number);
    };
  }

  private byte[] key() {
    if (subject.hasRange()) {
      throw invalid("a range can only be compared by 'count' or 'digest'");
    }
    if (!subject.hasKey()) {
      throw noKey();
    }
    return subject.key();
  }

  private Compare ofRange(Compare.Sum sum) {
    if (subject.hasKey() || !subject.hasRange()) {
      throw invalid(
          "'" + target + "' is of a range: give 'prefix', or 'start' and 'end', and no 'key'");
    }
    KeyRange range = subject.range();
    return new Compare.OfKeys(range.start(), range.end(), sum, relation, number);
  }

  private void member(String name, StrictJson json) throws IOException {
    switch (name) {
      case "key", "prefix", "start", "end" -> subject.read(name, json);
      case "op" -> relation = relation(json.text("an operator"));
      case "value" -> {
        aim(name);
        if (json.isNumber()) {
          throw QuorateException.invalid(
              "'value' takes a string and compares bytes, so \"9\" is above \"10\"; use 'number' to compare integers");
        }
        value = json.bytes();
        Keys.checkValue(value.length);
      }
      case "number" -> {
        aim(name);
        number = json.number("an integer");
      }
      case "digest" -> {
        aim(name);
        number = RangeDigest.parse(json.text("a string of 16 hexadecimal digits"));
      }
      case "exists" -> {
        aim(name);
        exists = json.flag(name);
      }
      case "version", "create_revision", "mod_revision", "lease", "count" -> {
        aim(name);
        number =
            name.equals("lease") && json.isText()
                ? Lifetimes.leaseId(json)
                : json.number("a number");
        if (number < 0) {
          throw invalid("'" + name + "' must not be negative");
        }
      }
      default ->
          throw invalid(
              "unknown member '" + name + "'; known are key, prefix, start, end, op, " + TARGETS);
    }
  }

  private void aim(String name) {
    if (target != null) {
      throw invalid("'" + target + "' and '" + name + "' need separate comparisons");
    }
    target = name;
  }

  private static Relation relation(String operator) {
    Relation named = Relation.ofSymbol(operator);
    if (named == null) {
      throw invalid("'op' must be one of =, !=, <, <=, > and >=");
    }
    return named;
  }

  private static QuorateException noKey() {
    return invalid("'key' is missing").withField("key");
  }

  private static QuorateException invalid(String detail) {
    return ErrorCode.COMPARE_INVALID.error(detail);
  }
}
