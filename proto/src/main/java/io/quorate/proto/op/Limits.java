package io.quorate.proto.op;

/**
 * The limits of docs/reference/LIMITS.md, checked at the edge for a good error message and again
 * when a frame is decoded.
 */
public final class Limits {
  public static final int MAX_KEY_BYTES = 4 << 10;
  public static final int MAX_VALUE_BYTES = 1_536 << 10;

  /** The name of a kept version in a group: its key, escaped, and its numbers. */
  public static final int MAX_KEPT_KEY_BYTES = 2 * MAX_KEY_BYTES + 64;

  /** The largest value below the format level {@code ETCD_API}. */
  public static final int MAX_EARLIER_VALUE_BYTES = 1 << 20;

  /**
   * The largest result of an append. It can't rise: older logs must replay as they were applied.
   */
  public static final int MAX_APPENDED_VALUE_BYTES = 1 << 20;

  public static final int MAX_REQUEST_BYTES = 4 << 20;

  /**
   * Keys and values of one gRPC response: clients reject messages above 4 MiB unless configured
   * otherwise, and the rest is for the other fields.
   */
  public static final int MAX_GRPC_RESPONSE_BYTES = (4 << 20) - (256 << 10);

  /** Operations of one user request to {@code POST /v1/batch}. */
  public static final int MAX_BATCH_OPERATIONS = 1_000;

  /** Records of one user request to {@code POST /v1/bulk}. */
  public static final int MAX_BULK_RECORDS = 10_000;

  /** Comparisons of a transaction, and operations in each of its branches, of any kind. */
  public static final int MAX_TXN_OPERATIONS = 128;

  /** The same for a {@link Txn#isWide wide} transaction. */
  public static final int MAX_WIDE_OPERATIONS = 2_048;

  /** Comparisons and operations of a transaction, together with those of all nested ones. */
  public static final int MAX_NESTED_OPERATIONS = 4_096;

  /** Levels of transactions within a transaction. */
  public static final int MAX_TXN_DEPTH = 64;

  /**
   * Keys that the ranges of one transaction read, compare or delete. All replicas visit them while
   * the other writes of their group wait.
   */
  public static final int MAX_TXN_RANGE_KEYS = 25_000;

  /** Bytes of stored values that a transaction's large deletions and nested transactions touch. */
  public static final int MAX_TXN_LOADED_BYTES = 128 << 20;

  /** Bytes of keys and values that the gets of one transaction return. */
  public static final int MAX_TXN_READ_BYTES = 4 << 20;

  /**
   * Bytes that the gets of all transactions in one log entry return, so that their results can't
   * exhaust memory. At least one transaction fits.
   */
  public static final int MAX_ENTRY_READ_BYTES = 8 << 20;

  /** Bytes that the gets of a transaction with a request id return; they are kept for retries. */
  public static final int MAX_IDEMPOTENT_READ_BYTES = 64 << 10;

  /** How long a group keeps a request id, so that a retry is not applied again. */
  public static final long DEDUPLICATION_RETENTION_MS = 10 * 60_000L;

  /**
   * Bytes of large responses that a group keeps for one tenant's retries. Below the format level
   * {@code OPERATIONS}, it is the capacity of the whole deduplication table. Replicas must agree on
   * it.
   */
  public static final int MAX_DEDUPLICATION_BYTES = 16 << 20;

  /** An encoded response up to this size is kept as long as its id. Replicas must agree on it. */
  public static final int MAX_SMALL_RESPONSE_BYTES = 128;

  /** Characters of an idempotency key. */
  public static final int MAX_IDEMPOTENCY_KEY = 255;

  /** Revisions in one If-Match header. */
  public static final int MAX_CONDITION_REVISIONS = 16;

  /** Operations of one frame between gateway and storage node. */
  public static final int MAX_FRAME_OPERATIONS = 1_024;

  /** A frame holds at most a full request and its overhead. */
  public static final int MAX_FRAME_BYTES = 5 << 20;

  /** Rows that one page of a scan can hold. */
  public static final int MAX_SCAN_ROWS = 10_000;

  /** The longest time that a group holds a watch's long poll before it replies with no changes. */
  public static final int MAX_WATCH_WAIT_MS = 60_000;

  /** The longest wait for a request that reads or writes a whole snapshot or backup. */
  public static final int MAX_FULL_PASS_SECONDS = 6 * 3_600;

  /** Changes in one reply. The reply ends after the revision that reaches this count. */
  public static final int MAX_CHANGES = 1_000;

  /** Changes in one reply, together with those of its last revision. */
  public static final int MAX_REPLY_CHANGES =
      MAX_CHANGES + MAX_NESTED_OPERATIONS + MAX_TXN_RANGE_KEYS;

  /** Bytes of previous values in the changes of one revision; further values are omitted. */
  public static final int MAX_PREVIOUS_BYTES = 4 << 20;

  /** Keys that one step of a range deletion removes. */
  public static final int MAX_DELETE_STEP = 1_000;

  /** Keys of one {@link SortedBlock}. */
  public static final int MAX_BLOCK_KEYS = 1_000;

  /**
   * Encoded bytes of one {@link SortedBlock}: enough for the largest key with the largest value.
   */
  public static final int MAX_BLOCK_BYTES = MAX_VALUE_BYTES + 2 * MAX_KEY_BYTES;

  /** The shortest and the longest TTL of a key or a lease: 1 second, 10 years. */
  public static final long MIN_TTL_MS = 1_000;

  public static final long MAX_TTL_MS = 3_650L * 24 * 3_600_000;

  /** Leases of one tenant in one group. */
  public static final int MAX_LEASES = 100_000;

  /** Keys that one expiry step deletes, and leases that it expires. */
  public static final int MAX_EXPIRE_STEP = 200;

  /** Leases, or keys of one lease, that one read returns. */
  public static final int MAX_LEASE_PAGE = 1_000;

  /** The longest user name: an issuer's name, a colon, and the name at that issuer. */
  public static final int MAX_USERNAME_LENGTH = 32 + 1 + 255;

  private Limits() {}
}
