package io.quorate.storage.background.backup.rows;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Version;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a controller manager of Kubernetes that has seen a deletion from seeing the restored
 * objects. Its garbage collector remembers deleted owners, and would delete their dependents again.
 * It exits when it can't renew its leader lease, so the tenant's pause must outlast that lease.
 * Valid while the view is open; not thread-safe.
 */
final class ControllerFence {
  private static final byte[] NAMESPACE = "/namespaces/kube-system".getBytes(US_ASCII);
  private static final byte[] LEASE =
      "/leases/kube-system/kube-controller-manager".getBytes(US_ASCII);
  private static final ByteString PROTOBUF = ByteString.copyFrom("k8s\0", US_ASCII);

  /** The most segments of an API server's {@code --etcd-prefix}. */
  private static final int MAX_DEPTH = 4;

  private static final long MAX_LEASE_MS = TimeUnit.MINUTES.toMillis(3);

  /** The time that a restarted controller manager may take to lead again. */
  private static final long RESTART_MS = TimeUnit.MINUTES.toMillis(1);

  private final StateView view;
  private final int tenantId;
  private final byte[][] tried = new byte[MAX_DEPTH][];
  private byte @Nullable [] prefix;

  ControllerFence(StateView view, int tenantId) {
    this.view = view;
    this.tenantId = tenantId;
  }

  /** Notes a key that returns with its earlier identity. */
  void returns(byte[] key) {
    for (int end = 1, depth = 0; prefix == null && end < key.length && depth < MAX_DEPTH; end++) {
      if (key[end] == '/') {
        byte[] candidate = Arrays.copyOf(key, end);
        if (!Arrays.equals(candidate, tried[depth]) && get(candidate, NAMESPACE) != null) {
          prefix = candidate;
        }
        tried[depth++] = candidate;
      }
    }
  }

  /**
   * How long the pause must last; 0 if no object of Kubernetes returns.
   *
   * @throws io.quorate.proto.error.QuorateException PRECONDITION_FAILED if no leader lease is held
   */
  long leastPauseMs(long wallMs) {
    if (prefix == null) {
      return 0;
    }
    Version lease = get(prefix, LEASE);
    long leaseMs = lease == null ? 0 : durationMs(lease.value());
    if (lease == null
        || leaseMs <= 0
        || leaseMs > MAX_LEASE_MS
        || wallMs - lease.stamp().timeMs() > leaseMs + RESTART_MS) {
      throw ErrorCode.PRECONDITION_FAILED.error(
          "a running controller manager of Kubernetes would delete restored objects again, and none holds a leader lease by which it could be restarted; stop all controller managers, repeat the command with --controllers-stopped, and then start them");
    }
    // It gives up one retry period after its renew deadline, which is below the duration.
    return leaseMs * 4 / 3;
  }

  private @Nullable Version get(byte[] prefix, byte[] rest) {
    return view.get(
        StoreKeys.of(tenantId, 0, Bytes.concat(prefix, rest)), view.position().revision());
  }

  /** Reads {@code Unknown.raw}, {@code Lease.spec} and its duration, each field 2; else 0. */
  private static long durationMs(byte[] stored) {
    ByteString value = ByteString.copyFrom(stored);
    if (!value.startsWith(PROTOBUF)) {
      return 0;
    }
    try {
      ByteString spec = nested(nested(value.substring(PROTOBUF.size())));
      List<Long> seconds = second(spec).getVarintList();
      return seconds.isEmpty() ? 0 : TimeUnit.SECONDS.toMillis(seconds.getLast());
    } catch (InvalidProtocolBufferException malformed) {
      return 0;
    }
  }

  private static ByteString nested(ByteString message) throws InvalidProtocolBufferException {
    List<ByteString> fields = second(message).getLengthDelimitedList();
    return fields.isEmpty() ? ByteString.EMPTY : fields.getLast();
  }

  private static UnknownFieldSet.Field second(ByteString message)
      throws InvalidProtocolBufferException {
    return UnknownFieldSet.parseFrom(message).getField(2);
  }
}
