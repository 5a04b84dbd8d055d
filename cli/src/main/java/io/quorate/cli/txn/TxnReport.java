package io.quorate.cli.txn;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.Counted;
import io.quorate.client.KeyValue;
import io.quorate.client.Transaction;
import io.quorate.client.TransactionResult;
import io.quorate.client.TransactionResult.Deleted;
import io.quorate.client.TransactionResult.Got;
import io.quorate.client.TransactionResult.Step;
import io.quorate.client.TransactionResult.Wrote;
import io.quorate.client.WriteResult;
import io.quorate.proto.op.RangeDigest;
import java.io.IOException;

/**
 * Formats a transaction's result as text or JSON. Results don't include their keys, so each one is
 * paired with its operation from the request.
 */
final class TxnReport {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final TransactionResult result;

  private final JsonNode comparisons;

  /** The request's operations in the branch that ran. */
  private final JsonNode operations;

  TxnReport(Transaction transaction, TransactionResult result) {
    this.result = result;
    try {
      JsonNode request = JSON.readTree(transaction.toJson());
      comparisons = request.path("compare");
      operations = request.path(result.succeeded() ? "success" : "failure");
    } catch (IOException e) {
      throw new IllegalStateException("a transaction that was committed is no JSON", e);
    }
  }

  /** Whether a comparison orders a value against an integer's text, which is usually a mistake. */
  boolean ordersDigitsAsBytes() {
    for (JsonNode comparison : comparisons) {
      if (comparison.path("op").asText().matches("[<>]=?")
          && comparison.path("value").asText().matches("0|-?[1-9][0-9]*")) {
        return true;
      }
    }
    return false;
  }

  /** Returns the result in the format of the API's response. */
  JsonNode json() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("succeeded", result.succeeded()).put("revision", result.revision());
    if (result.transactionId() != 0) {
      json.put("transaction_id", result.transactionId());
    }
    var results = json.putArray("results");
    for (int i = 0; i < result.results().size(); i++) {
      results.addObject().set(name(i), RecordFormatter.json(result.results().get(i)));
    }
    return json;
  }

  /** Returns one line for the outcome of the comparisons, and one for each result. */
  String text() {
    StringBuilder text = new StringBuilder(result.succeeded() ? "SUCCESS" : "FAILURE");
    // A transaction over several groups has no single revision.
    text.append(
        result.transactionId() == 0
            ? " at revision " + result.revision()
            : " in transaction " + result.transactionId());
    for (int i = 0; i < result.results().size(); i++) {
      JsonNode operation = operations.path(i).path(name(i));
      text.append('\n').append(name(i)).append(' ').append(target(operation)).append(": ");
      text.append(outcome(name(i), result.results().get(i)));
    }
    return text.toString();
  }

  private String name(int index) {
    return operations.path(index).fieldNames().next();
  }

  private static String outcome(String name, Step step) {
    return switch (step) {
      case Got got ->
          got.item()
              .map(item ->
                  item.value() == null ? "there" : RecordFormatter.shortText(item.requireValue()))
              .orElse("absent");
      case Deleted deleted ->
          name.equals("delete")
              ? deleted.count() == 0 ? "absent" : "deleted"
              : "deleted " + deleted.count() + (deleted.count() == 1 ? " key" : " keys");
      case Counted counted -> Long.toString(counted.count());
      case TransactionResult.Rows rows -> {
        StringBuilder text =
            new StringBuilder(rows.count() + (rows.count() == 1 ? " key" : " keys"));
        rows.digest()
            .ifPresent(digest -> text.append(", digest ").append(RangeDigest.text(digest)));
        for (KeyValue item : rows.items()) {
          text.append("\n  ").append(RecordFormatter.shortText(item.key()));
          text.append(
              item.value() == null ? "" : ": " + RecordFormatter.shortText(item.requireValue()));
        }
        yield text.toString();
      }
      default -> {
        WriteResult write = ((Wrote) step).write();
        yield write.created() ? "created" : "updated, version " + write.version();
      }
    };
  }

  private static String target(JsonNode operation) {
    if (operation.has("key")) {
      return shown(operation.path("key"));
    }
    return operation.has("prefix")
        ? shown(operation.path("prefix"))
        : "from " + shown(operation.path("start")) + " to " + shown(operation.path("end"));
  }

  private static String shown(JsonNode bytes) {
    return bytes.isTextual()
        ? RecordFormatter.shortText(bytes.textValue().getBytes(UTF_8))
        : "base64:" + bytes.path("base64").asText();
  }
}
