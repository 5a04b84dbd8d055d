package io.quorate.storage.background.backup.transfer;

import com.google.protobuf.ByteString;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.BeginTransferRequest;
import io.quorate.internal.v1.TransferReply;
import io.quorate.internal.v1.TransferRequest;
import io.quorate.model.backup.UploadIds;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's downloads and uploads of backup files. Each runs on a thread of its own, and ends by
 * itself when its client or gateway is gone. Thread-safe.
 */
public final class TransferRunner {
  private static final Logger LOG = LoggerFactory.getLogger(TransferRunner.class);

  public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(90);
  static final Duration MAX_DURATION = Duration.ofHours(12);
  private static final Duration SWEEP_EVERY = Duration.ofHours(1);
  private static final Duration SWEEP_RETRY = Duration.ofMinutes(1);

  private final BackupStore store;
  private final String nodeId;
  private final BackgroundThrottle throttle;
  private final LongSupplier clockMs;
  private final Consumer<AuditEvent> audit;
  private final Duration idleTimeout;
  private final TransferSlots slots = new TransferSlots();
  private final ThreadFactory threads = new DefaultThreadFactory("backup-transfer", true);
  private final AtomicBoolean isSweeping = new AtomicBoolean();
  private volatile long sweepAtNanos = System.nanoTime();

  /**
   * Creates the transfers of a node.
   *
   * @param audit writes the result of an upload to the audit log; may block
   */
  public TransferRunner(
      BackupStore store,
      String nodeId,
      BackgroundThrottle throttle,
      LongSupplier clockMs,
      Consumer<AuditEvent> audit,
      Duration idleTimeout) {
    this.store = store;
    this.nodeId = nodeId;
    this.throttle = throttle;
    this.clockMs = clockMs;
    this.audit = audit;
    this.idleTimeout = idleTimeout;
  }

  /** Starts a transfer. Does not block. */
  public TransferReply begin(BeginTransferRequest request) {
    var _ = store.files(); // Without a store, the gateway tries another node.
    Transfer transfer = new Transfer(request, idleTimeout);
    slots.add(transfer);
    threads.newThread(() -> run(transfer)).start();
    return TransferReply.newBuilder().setSizeBytes(request.getUpload().getSizeBytes()).build();
  }

  /** Continues or cancels a transfer. Blocks for up to two seconds. */
  public TransferReply serve(TransferRequest call) {
    return slots.find(call.getTransferId(), call.getTenantId()).serve(call);
  }

  private void run(Transfer transfer) {
    ByteString manifest = ByteString.EMPTY;
    QuorateException failure = ErrorCode.INTERNAL.error("the transfer failed; see the node's log");
    try {
      BackupStore pinned = store.pinned();
      manifest = pinned.access(() -> copy(transfer, pinned));
      failure = null;
    } catch (QuorateException e) {
      failure = e;
    } catch (CancellationException e) {
      failure = ErrorCode.CONFLICT.error("the transfer was cancelled, or took more than 12 hours");
    } catch (RuntimeException e) {
      LOG.error("backup transfer failed backup={}", transfer.request.getBackupId(), e);
    } finally {
      try {
        // A gateway that missed the reply to begin has given the same id to another node.
        if (transfer.request.hasUpload() && transfer.wasCalled()) {
          String result = failure == null ? "ok" : failure.code().code();
          audit.accept(UploadIds.auditEvent(transfer.request, result));
        }
      } finally {
        transfer.end(manifest, failure);
      }
    }
  }

  /** Returns the manifest of an upload. */
  private ByteString copy(Transfer transfer, BackupStore pinned) throws IOException {
    BeginTransferRequest request = transfer.request;
    BooleanSupplier cancelled = transfer::isCancelled;
    IntConsumer pace =
        bytes -> {
          BackupStore.throwIfCancelled(cancelled);
          throttle.pass(bytes, cancelled);
        };
    Optional<MasterKeys> key =
        Optional.of(request.getKey()).filter(text -> !text.isEmpty()).map(MasterKeys::parse);
    if (!request.hasUpload()) {
      OutputStream file = transfer.pipe.output(pace);
      new BackupExport(pinned, request.getBackupId()).writeTo(file, key);
      file.flush();
      return ByteString.EMPTY;
    }
    AbandonedUploads abandoned = abandoned(request.getUpload().getClusterId());
    return ApiJson.encode(
        new BackupImport(pinned, request, abandoned, clockMs.getAsLong(), throttle, cancelled)
            .readFrom(transfer.pipe.input(request.getUpload().getSizeBytes(), pace), key));
  }

  private AbandonedUploads abandoned(String clusterId) {
    return new AbandonedUploads(nodeId + "." + clusterId);
  }

  /** Deletes the remains of uploads when that is due, on another thread. */
  public void tick(String clusterId) {
    if (!store.location().isEmpty()
        && System.nanoTime() - sweepAtNanos >= 0
        && isSweeping.compareAndSet(false, true)) {
      threads.newThread(() -> sweep(clusterId)).start();
    }
  }

  void sweep(String clusterId) {
    Duration pause = SWEEP_RETRY;
    try {
      BackupStore pinned = store.pinned();
      pinned.run(() -> abandoned(clusterId).sweep(pinned, this::isRunning, clockMs.getAsLong()));
      pause = SWEEP_EVERY;
    } catch (QuorateException e) {
      // Health reports a store that fails.
      LOG.debug("remains of uploads not deleted error={}", e.detail());
    } finally {
      sweepAtNanos = System.nanoTime() + pause.toNanos();
      isSweeping.set(false);
    }
  }

  boolean isRunning(String backupId) {
    return slots.running().stream().anyMatch(one -> one.request.getBackupId().equals(backupId));
  }

  public void stop() {
    slots.running().forEach(transfer -> transfer.pipe.close());
  }
}
