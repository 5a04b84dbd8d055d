package io.quorate.storage.background.backup.transfer;

import io.quorate.internal.v1.BeginTransferRequest;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.ErrorCode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A node's running transfers, and the results of those that have ended. Tenants can't take the last
 * slot from staff. Each has one upload at a time, so parallel uploads can't pass its limit of
 * backups. A full node and a tenant at its own limit have different error codes, because the
 * gateway tries another node only for the former. Thread-safe.
 */
final class TransferSlots {
  static final int MAX_RUNNING = 4;
  private static final int MAX_OF_TENANT = 2;
  private static final int MAX_KNOWN = 1_000;
  private static final Duration RESULT_KEPT = Duration.ofMinutes(10);

  /** By id, oldest first. */
  private final Map<String, Transfer> known = new LinkedHashMap<>();

  synchronized void add(Transfer transfer) {
    known.values().removeIf(one -> one.hasEndedFor(RESULT_KEPT));
    if (known.containsKey(transfer.request.getTransferId())) {
      throw ErrorCode.CONFLICT.error("this transfer has already begun");
    }
    requireSlot(transfer.request);
    if (known.size() >= MAX_KNOWN) {
      known.values().stream()
          .filter(one -> !one.isRunning())
          .findFirst()
          .ifPresent(oldest -> known.remove(oldest.request.getTransferId()));
    }
    known.put(transfer.request.getTransferId(), transfer);
  }

  private void requireSlot(BeginTransferRequest next) {
    List<BeginTransferRequest> all = running().stream().map(one -> one.request).toList();
    List<BeginTransferRequest> own =
        all.stream().filter(one -> one.getTenantId() == next.getTenantId()).toList();
    if (!isByStaff(next)
        && (own.size() >= MAX_OF_TENANT
            || (next.hasUpload() && own.stream().anyMatch(BeginTransferRequest::hasUpload)))) {
      throw ErrorCode.TOO_MANY_REQUESTS.error(
          "a tenant can transfer two backups at a time, and upload one; retry when a transfer has"
              + " ended, which takes 90 seconds after its client is gone");
    }
    long ofTenants = all.stream().filter(one -> !isByStaff(one)).count();
    if (all.size() >= MAX_RUNNING || (!isByStaff(next) && ofTenants >= MAX_RUNNING - 1)) {
      throw ErrorCode.OVERLOADED.error(
          "too many backups are being downloaded or uploaded; retry later");
    }
  }

  private static boolean isByStaff(BeginTransferRequest request) {
    return request.getTenantId() == Principal.SYSTEM_TENANT_ID;
  }

  synchronized List<Transfer> running() {
    return known.values().stream().filter(Transfer::isRunning).toList();
  }

  /** Another tenant's transfer is reported as not found. */
  synchronized Transfer find(String transferId, int tenantId) {
    Transfer found = known.get(transferId);
    if (found == null || found.request.getTenantId() != tenantId) {
      throw ErrorCode.NOT_FOUND.error(
          "there is no such transfer: it has expired, or its node has restarted; start it again");
    }
    return found;
  }
}
