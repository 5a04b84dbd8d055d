package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The key-value API of the signed-in tenant.
 *
 * <p>All calls block and throw {@link QuorateException}. They retry transient errors within the
 * deadline and the {@link RetryPolicy}. Writes carry an idempotency key, so the server applies each
 * once; {@link ErrorCode#OUTCOME_UNKNOWN} means that no attempt got a definite response.
 */
public final class Kv {
  private final Transport transport;
  private final AsyncKv async;

  Kv(Transport transport) {
    this.transport = transport;
    this.async = new AsyncKv(transport);
  }

  public Optional<KeyValue> get(String key) {
    return get(bytes(key), ReadOptions.LATEST);
  }

  public Optional<KeyValue> get(byte[] key) {
    return get(key, ReadOptions.LATEST);
  }

  public Optional<KeyValue> get(byte[] key, ReadOptions options) {
    return Blocking.read(async.get(key, options));
  }

  public WriteResult put(String key, byte[] value) {
    return put(bytes(key), value, Condition.ALWAYS);
  }

  public WriteResult put(byte[] key, byte[] value) {
    return put(key, value, Condition.ALWAYS);
  }

  /**
   * Writes a key if the condition holds.
   *
   * @throws QuorateException with {@link ErrorCode#PRECONDITION_FAILED} if the condition does not
   *     hold; {@link ProblemDetails#currentRevision} has the key's current revision
   */
  public WriteResult put(byte[] key, byte[] value, Condition condition) {
    return put(key, value, PutOptions.DEFAULT.when(condition));
  }

  public WriteResult put(String key, byte[] value, PutOptions options) {
    return put(bytes(key), value, options);
  }

  /**
   * Writes a key with an optional condition, TTL and lease.
   *
   * @throws QuorateException with {@link ErrorCode#PRECONDITION_FAILED} if the condition does not
   *     hold; with {@link ErrorCode#LEASE_NOT_FOUND} if the lease does not exist, has expired, or
   *     is scoped to another shard; with {@link ErrorCode#TTL_INVALID} if the TTL is below 1 second
   *     or above 10 years
   */
  public WriteResult put(byte[] key, byte[] value, PutOptions options) {
    return Blocking.write(async.put(key, value, options));
  }

  public boolean delete(String key) {
    return delete(bytes(key), Condition.ALWAYS);
  }

  /** Deletes a key if the condition holds; returns whether the key existed. */
  public boolean delete(byte[] key, Condition condition) {
    return Blocking.write(async.delete(key, condition));
  }

  /** Increments a counter, as {@link #increment(byte[], long, Condition)} without a condition. */
  public Counted increment(String key, long by) {
    return increment(bytes(key), by, Condition.ALWAYS);
  }

  public Counted increment(byte[] key, long by) {
    return increment(key, by, Condition.ALWAYS);
  }

  /**
   * Atomically adds to a counter, which is a 64-bit integer stored as decimal text. An absent key
   * counts as 0. Concurrent increments are never lost.
   *
   * @param condition may name at most one revision
   * @throws QuorateException with {@link ErrorCode#NOT_A_COUNTER} when the value is not a counter,
   *     {@link ErrorCode#COUNTER_OVERFLOW} when the sum overflows 64 bits, {@link
   *     ErrorCode#PRECONDITION_FAILED} when the condition does not hold
   */
  public Counted increment(byte[] key, long by, Condition condition) {
    return Blocking.write(async.increment(key, by, condition));
  }

  /** Appends to a value, as {@link #append(byte[], byte[], Condition)} without a condition. */
  public WriteResult append(String key, byte[] suffix) {
    return append(bytes(key), suffix, Condition.ALWAYS);
  }

  public WriteResult append(byte[] key, byte[] suffix) {
    return append(key, suffix, Condition.ALWAYS);
  }

  /**
   * Atomically appends bytes to a value. An absent key counts as an empty value.
   *
   * @param condition may name at most one revision
   * @throws QuorateException with {@link ErrorCode#PRECONDITION_FAILED} when the condition does not
   *     hold
   */
  public WriteResult append(byte[] key, byte[] suffix, Condition condition) {
    return Blocking.write(async.append(key, suffix, condition));
  }

  public WriteResult expire(String key, Duration ttl) {
    return expire(bytes(key), ttl);
  }

  public WriteResult expire(byte[] key, Duration ttl) {
    return expire(key, ttl, Condition.ALWAYS);
  }

  /**
   * Sets a key's TTL, counted from now. The key gets a new revision, and keeps its value and its
   * lease.
   *
   * @param ttl from 1 second to 10 years
   * @param condition may name at most one revision
   * @throws QuorateException with {@link ErrorCode#PRECONDITION_FAILED} if the condition does not
   *     hold, or else with {@link ErrorCode#NOT_FOUND} if the key is absent
   */
  public WriteResult expire(byte[] key, Duration ttl, Condition condition) {
    return Blocking.write(async.expire(key, ttl, condition));
  }

  public WriteResult persist(String key) {
    return persist(bytes(key));
  }

  public WriteResult persist(byte[] key) {
    return persist(key, Condition.ALWAYS);
  }

  /**
   * Removes a key's TTL, by the rules of {@link #expire(byte[], Duration, Condition)}. A key with a
   * lease still expires with that lease.
   */
  public WriteResult persist(byte[] key, Condition condition) {
    return Blocking.write(async.persist(key, condition));
  }

  public Optional<Entry.End> ttl(String key) {
    return ttl(bytes(key));
  }

  /** Reads a key's remaining TTL and its lease, without its value; empty if the key is absent. */
  public Optional<Entry.End> ttl(byte[] key) {
    return Blocking.read(async.ttl(key));
  }

  /**
   * Commits a transaction atomically. A failed comparison is a result, not an error.
   *
   * @throws QuorateException if an operation fails, in which case nothing is changed, or if the
   *     request fails
   */
  public TransactionResult commit(Transaction transaction) {
    return Blocking.await(async.commit(transaction), transaction.effect());
  }

  /**
   * Commits the writes of a function, and returns false only if it is certain that none was
   * applied.
   */
  boolean commitUnlessChanged(Transaction transaction) {
    return Blocking.await(
            async.commit(transaction, ConflictRetries::afterUnknown), transaction.effect())
        .succeeded();
  }

  /**
   * Runs a function as one strictly serializable transaction, and returns its result. If another
   * client changes what the function has read, the function runs again, up to 30 times in all. So
   * it should have no other effects.
   *
   * <pre>{@code
   * String job = kv.transact(txn -> {
   *   KeyValue first = txn.range("queue/", 1).get(0);
   *   txn.delete(first.key());
   *   txn.put("workers/7", first.requireValue());
   *   return first.valueText();
   * });
   * }</pre>
   *
   * <p>The reads of a run that will conflict may contradict each other. The caller never gets the
   * result or the exception of such a run. If the function throws, nothing is written. The client's
   * timeout applies to each request.
   *
   * @throws QuorateException with {@link ErrorCode#CONFLICT} if every run conflicted; with {@link
   *     ErrorCode#OUTCOME_UNKNOWN} if the last run may have been committed
   */
  public <T extends @Nullable Object> T transact(Function<TransactionContext, T> function) {
    return transact(ConflictRetries.DEFAULT, function);
  }

  /** As {@link #transact(Function)}, with the caller's limit of runs and backoff between them. */
  public <T extends @Nullable Object> T transact(
      RetryPolicy conflicts, Function<TransactionContext, T> function) {
    return ConflictRetries.run(this, conflicts, function);
  }

  /**
   * Deletes every key with the prefix in one step, and returns their number. For more than 25,000
   * keys or 8 MiB, the tenant is paused meanwhile.
   */
  public long deletePrefix(byte[] prefix) {
    return Blocking.write(async.deletePrefix(prefix));
  }

  /**
   * Deletes every key with the prefix, and also returns how to undo that.
   *
   * @param online whether to delete in small steps, which need no pause, instead of in one
   */
  public PrefixDeleted deletePrefix(byte[] prefix, boolean online) {
    return Blocking.write(async.deletePrefix(prefix, online));
  }

  /**
   * Makes the tenant's revisions below one unreadable, for reads and for new watches.
   *
   * @param revision 0 for the current one; any other needs a tenant in one group
   * @return the oldest readable revision in each group
   */
  public Map<String, Long> compact(long revision) {
    return Blocking.write(async.compact(revision));
  }

  /**
   * Moves the tenant's revision to at least 10^12, above those that etcd has given its clients, and
   * compacts the history before it.
   *
   * @return the new revision in each group
   */
  public Map<String, Long> raiseRevision() {
    return Blocking.write(async.raiseRevision());
  }

  /**
   * Deletes the earlier values of a key, both kept ones and those in the history window. Other keys
   * keep their history, unless the result is {@link PurgeResult#compacted}. The current value
   * stays, and backups are not changed. It needs the right to write all keys.
   */
  public PurgeResult purge(byte[] key) {
    return Blocking.write(async.purge(key));
  }

  /** As {@link #purge}, for all keys with a prefix, which must not be empty. */
  public PurgeResult purgePrefix(byte[] prefix) {
    return Blocking.write(async.purgePrefix(prefix));
  }

  /** Deletes the kept versions and the history of all keys of the tenant. */
  public PurgeResult purgeAll() {
    return Blocking.write(async.purgeAll());
  }

  /** Reads one page of a scan; {@code pageToken} is null for the first. */
  public Page page(ScanRequest request, int rows, @Nullable String pageToken) {
    return Blocking.read(async.page(request, rows, pageToken));
  }

  /**
   * Iterates over the rows of a scan in order, with one page in memory at a time. All pages are
   * read at the same revisions.
   */
  public Scan scan(ScanRequest request) {
    return new Scan(this, request);
  }

  /** Opens a watch. Every change that is acknowledged after this returns is delivered. */
  public Watch watch(WatchRequest request) {
    return Watch.open(transport, request);
  }

  /** As {@link #liveMap(String, LiveMapOptions)}, with the default bounds. */
  public LiveMap liveMap(String prefix) {
    return liveMap(prefix, LiveMapOptions.DEFAULT);
  }

  /**
   * Loads the keys with a prefix into memory, and keeps them current until the map is closed.
   *
   * @throws QuorateException as a scan does; with {@link ErrorCode#RANGE_TOO_LARGE} if the keys
   *     exceed the bounds; with {@link ErrorCode#UNAVAILABLE} if a revert or a restore of the keys
   *     outlasts the client's timeout
   */
  public LiveMap liveMap(String prefix, LiveMapOptions options) {
    return LiveMap.open(transport, prefix, options);
  }

  /**
   * Sends a batch with an idempotency key, so that a retry does not apply it twice. The results are
   * in the order of the operations.
   */
  public List<BatchResult> batch(Batch batch) {
    return Blocking.write(async.batch(batch));
  }

  /**
   * As {@link #batch(Batch)}, with the caller's idempotency key. After an unknown outcome, the same
   * batch can be sent again with that key for ten minutes, and each write is applied once.
   */
  public List<BatchResult> batch(Batch batch, String idempotencyKey) {
    return Blocking.write(async.batch(batch, idempotencyKey));
  }

  /**
   * Writes many keys in one request. Each key is written once, however often the request is
   * retried. The request always goes through a gateway.
   *
   * @throws QuorateException with {@link ErrorCode#OUTCOME_UNKNOWN} if some of the keys may have
   *     been written; after any other error, none was
   */
  public BulkResult bulk(BulkWrite write) {
    return Blocking.write(async.bulk(write));
  }

  /**
   * As {@link #bulk(BulkWrite)}, with an idempotency key of 1 to 255 printable ASCII characters.
   * For ten minutes, a call with the same write and key writes only what earlier calls did not.
   */
  public BulkResult bulk(BulkWrite write, String idempotencyKey) {
    return Blocking.write(async.bulk(write, idempotencyKey));
  }

  /** Returns whether the cluster accepts bulk writes, and how to fill them. */
  public BulkAdvice bulkAdvice() {
    return Blocking.read(async.bulkAdvice());
  }

  private static byte[] bytes(String key) {
    return key.getBytes(StandardCharsets.UTF_8);
  }
}
