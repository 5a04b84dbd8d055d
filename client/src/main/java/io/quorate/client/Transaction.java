package io.quorate.client;

import io.quorate.proto.error.QuorateException;
import io.quorate.v1.TxnRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An atomic if-then-else transaction over any keys of the tenant. If all comparisons hold, the
 * success branch runs; otherwise the failure branch does. If one operation of the branch fails,
 * none applies.
 *
 * <pre>{@code
 * Transaction transfer =
 *     Transaction.when()
 *         .number("users/ada/balance", Relation.GREATER_OR_EQUAL, 10)
 *         .then()
 *         .increment("users/ada/balance", -10)
 *         .increment("users/bob/balance", 10)
 *         .otherwise()
 *         .get("users/ada/balance")
 *         .build();
 * }</pre>
 *
 * <p>Each operation sees the effects of the earlier ones. A transaction is fastest if its keys have
 * the same {@code {tag}}. It is encoded when it is built. It is immutable and thread-safe, and can
 * be committed repeatedly.
 */
public final class Transaction {
  private final byte[] body;
  private final List<Operations.Kind> success;
  private final List<Operations.Kind> failure;

  /** The transaction as protobuf, for storage nodes; null if it was built from JSON. */
  private final @Nullable TxnRequest message;

  /** Takes ownership of the body. */
  Transaction(
      byte[] body,
      List<Operations.Kind> success,
      List<Operations.Kind> failure,
      @Nullable TxnRequest message) {
    this.message = message;
    this.body = body;
    this.success = List.copyOf(success);
    this.failure = List.copyOf(failure);
  }

  /** Starts a transaction with its comparisons. */
  public static Comparisons when() {
    return new Comparisons();
  }

  /** Starts a transaction without comparisons. Its operations apply together or not at all. */
  public static Operations always() {
    return when().then();
  }

  /**
   * Creates a transaction from the JSON body of {@code POST /v1/txn}, which is sent unchanged. The
   * client checks only its structure and operation names; the server validates the rest.
   *
   * @throws MalformedJsonException with the line and column of the error
   * @throws QuorateException when it has too many operations
   */
  public static Transaction ofJson(byte[] json) throws MalformedJsonException {
    return TransactionJson.read(json.clone());
  }

  /** Returns the JSON body of {@code POST /v1/txn}. */
  public byte[] toJson() {
    return body.clone();
  }

  @Nullable TxnRequest message() {
    return message;
  }

  BodyPublisher publisher() {
    return BodyPublishers.ofByteArray(body);
  }

  /** The operation types of a branch, which its results must match. */
  List<Operations.Kind> operations(boolean succeeded) {
    return succeeded ? success : failure;
  }

  /** A read-only transaction is as safe to retry as a get. */
  HttpCall.Effect effect() {
    boolean writes = success.stream().anyMatch(Operations.Kind::writes);
    return writes || failure.stream().anyMatch(Operations.Kind::writes)
        ? HttpCall.Effect.NOT_IDEMPOTENT
        : HttpCall.Effect.NONE;
  }
}
