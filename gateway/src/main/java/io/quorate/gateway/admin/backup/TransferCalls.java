package io.quorate.gateway.admin.backup;

import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.BeginTransferRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TransferReply;
import io.quorate.internal.v1.TransferRequest;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.secret.MasterKeys;
import io.quorate.model.secret.SealedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Calls the node that serves the download or upload of a backup file. One per event loop. */
record TransferCalls(CatalogSource catalogs, NodeClient nodes) {
  private static final long BEGIN_TIMEOUT_MS = 3_000;
  private static final long PIECE_TIMEOUT_MS = 30_000;

  private static final Set<ErrorCode> SILENT =
      Set.of(
          ErrorCode.UNAVAILABLE,
          ErrorCode.NODE_UNREACHABLE,
          ErrorCode.OUTCOME_UNKNOWN,
          ErrorCode.DEADLINE_EXCEEDED);

  /** Checks the value of the key header, and returns it as the lines of a key file. */
  static String keyLines(@Nullable String header) {
    if (header == null) {
      return "";
    }
    String lines = header.replace(',', '\n');
    try {
      var _ = MasterKeys.parse(lines);
    } catch (SealedException e) {
      throw ErrorCode.INVALID_ARGUMENT.error(
          "invalid key: it must be 32 bytes in base64; create one with: openssl rand -base64 32",
          e);
    }
    return lines;
  }

  /** Returns the caller's tenant, unless it may not read or write data now. */
  TenantRecord activeTenant(Principal caller) {
    return catalogs
        .tenant(caller.tenantId())
        .filter(own -> !own.getSuspended() && own.getRemoveAtMs() == 0)
        .orElseThrow(() -> ErrorCode.TENANT_SUSPENDED.error("your tenant is suspended or deleted"));
  }

  /**
   * Begins a transfer, and returns its node. A tenant's transfers go to the same node, whose limits
   * then hold for the cluster. If that node is full, only a tenant's upload is rejected: parallel
   * uploads on several nodes could pass its limit of backups.
   */
  Future<String> begin(BeginTransferRequest request) {
    FormatLevel.OPERATIONS.require(catalogs.current(), "downloading or uploading a backup");
    List<String> order = new ArrayList<>(Memberships.nodeIds(catalogs.current()));
    Collections.sort(order);
    Collections.rotate(order, -request.getTenantId());
    return begin(
        request,
        order.iterator(),
        ErrorCode.UNAVAILABLE.error("no storage node replies; retry later"));
  }

  private Future<String> begin(
      BeginTransferRequest request, Iterator<String> others, Throwable reason) {
    if (!others.hasNext()) {
      return Future.failedFuture(reason);
    }
    String node = others.next();
    return nodes
        .call(node, Methods.NODE_BEGIN_TRANSFER, request, BEGIN_TIMEOUT_MS)
        .map(node)
        .recover(failure -> {
          ErrorCode code = Problems.codeOf(failure);
          if (SILENT.contains(code)) {
            return begin(request, others, reason);
          }
          boolean isByStaff = request.getTenantId() == Principal.SYSTEM_TENANT_ID;
          return code == ErrorCode.BACKUP_STORE_MISSING
                  || (code == ErrorCode.OVERLOADED && (isByStaff || !request.hasUpload()))
              ? begin(request, others, failure)
              : Future.failedFuture(failure);
        });
  }

  /**
   * Continues a transfer.
   *
   * @return fails with a {@link QuorateException} of the transfer or of the node
   */
  Future<TransferReply> call(String node, TransferRequest.Builder request) {
    return nodes.callAside(node, Methods.NODE_CONTINUE_TRANSFER, request.build(), PIECE_TIMEOUT_MS);
  }
}
