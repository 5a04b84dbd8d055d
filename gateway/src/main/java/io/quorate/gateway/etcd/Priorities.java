package io.quorate.gateway.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.LeaseGrantRequest;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnCompare;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.gateway.quota.DelayingAdmission.Priority;
import java.util.List;

/** Decides how a request waits for its tenant's rate limits. Pure. */
final class Priorities {
  private static final ByteString HEALTH = ByteString.copyFromUtf8("health");
  private static final int SMALL_BYTES = 16 << 10;

  private Priorities() {}

  /**
   * A delay of renewals, progress requests or health checks would make a busy client fail.
   * Kubernetes renews its own leases with a get and a transaction, which look like any others.
   *
   * @param isExchange whether the request is one of a stream's many
   */
  static Priority of(Message request, boolean isExchange) {
    if (isExchange) {
      boolean createsWatch = request instanceof WatchRequest watch && watch.hasCreateRequest();
      return createsWatch ? Priority.NORMAL : Priority.URGENT;
    } else if (request.getSerializedSize() > SMALL_BYTES || !hasSingleKeysOnly(request)) {
      return Priority.NORMAL;
    }
    return isHealthCheck(request) ? Priority.URGENT : Priority.SMALL;
  }

  static boolean isHealthCheck(Message request) {
    return request instanceof RangeRequest get
        && get.getRangeEnd().isEmpty()
        && get.getKey().endsWith(HEALTH);
  }

  private static boolean hasSingleKeysOnly(Message request) {
    return switch (request) {
      case RangeRequest range -> range.getRangeEnd().isEmpty();
      case DeleteRangeRequest delete -> delete.getRangeEnd().isEmpty();
      case TxnRequest txn -> {
        for (TxnCompare compare : txn.getCompareList()) {
          if (!compare.getRangeEnd().isEmpty()) {
            yield false;
          }
        }
        yield haveSingleKeysOnly(txn.getSuccessList()) && haveSingleKeysOnly(txn.getFailureList());
      }
      default -> request instanceof PutRequest || request instanceof LeaseGrantRequest;
    };
  }

  private static boolean haveSingleKeysOnly(List<RequestOp> branch) {
    for (RequestOp operation : branch) {
      Message request =
          switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> operation.getRequestRange();
            case REQUEST_PUT -> operation.getRequestPut();
            case REQUEST_DELETE_RANGE -> operation.getRequestDeleteRange();
            case REQUEST_TXN, REQUEST_NOT_SET -> operation.getRequestTxn();
          };
      if (!hasSingleKeysOnly(request)) {
        return false;
      }
    }
    return true;
  }
}
