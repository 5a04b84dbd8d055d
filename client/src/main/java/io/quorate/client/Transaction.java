package io.quorate.client;

import io.quorate.client.ClientOperation.Kind;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.stream.Stream;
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
  /** What the builders have collected. */
  record Parts(
      List<ClientComparison> comparisons,
      List<ClientOperation> success,
      List<ClientOperation> failure) {
    Parts {
      comparisons = List.copyOf(comparisons);
      success = List.copyOf(success);
      failure = List.copyOf(failure);
    }

    /** The keys that the transaction can touch. */
    List<KeyRange> keys() {
      return Stream.concat(
              comparisons.stream().map(ClientComparison::keys),
              Stream.concat(success.stream(), failure.stream()).map(ClientOperation::keys))
          .toList();
    }
  }

  private final byte[] body;
  private final List<Kind> success;
  private final List<Kind> failure;
  private final @Nullable Parts parts;

  Transaction(Parts parts) {
    this.parts = parts;
    this.body = OperationJson.of(parts);
    this.success = parts.success().stream().map(ClientOperation::kind).toList();
    this.failure = parts.failure().stream().map(ClientOperation::kind).toList();
  }

  /** Takes ownership of the body. */
  Transaction(byte[] body, List<Kind> success, List<Kind> failure) {
    this.parts = null;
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

  /** Null if the transaction was built from JSON. */
  @Nullable Parts parts() {
    return parts;
  }

  BodyPublisher publisher() {
    return BodyPublishers.ofByteArray(body);
  }

  /** The operation types of a branch, which its results must match. */
  List<Kind> operations(boolean succeeded) {
    return succeeded ? success : failure;
  }

  /** A read-only transaction is as safe to retry as a get. */
  HttpCall.Effect effect() {
    boolean writes = success.stream().anyMatch(Kind::writes);
    return writes || failure.stream().anyMatch(Kind::writes)
        ? HttpCall.Effect.NOT_IDEMPOTENT
        : HttpCall.Effect.NONE;
  }
}
