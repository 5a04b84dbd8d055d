package io.quorate.gateway.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.LeaseGrantRequest;
import io.quorate.etcd.v3.LeaseRequest;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnCompare;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.gateway.quota.DelayingAdmission.Priority;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PrioritiesTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("/registry/leases/scheduler");
  private static final ByteString END = ByteString.copyFromUtf8("0");
  private static final RangeRequest GET = RangeRequest.newBuilder().setKey(KEY).build();
  private static final RangeRequest LIST = GET.toBuilder().setRangeEnd(END).build();

  private static TxnRequest update(int valueBytes, RangeRequest afterConflict) {
    ByteString value = ByteString.copyFrom(new byte[valueBytes]);
    return TxnRequest.newBuilder()
        .addCompare(TxnCompare.newBuilder().setKey(KEY))
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(KEY).setValue(value)))
        .addFailure(RequestOp.newBuilder().setRequestRange(afterConflict))
        .build();
  }

  @Test
  void theRequestsOfKubernetesRenewalsAreSmall() {
    assertThat(List.of(GET, update(500, GET), LeaseGrantRequest.getDefaultInstance()))
        .allMatch(request -> Priorities.of(request, false) == Priority.SMALL);
  }

  @Test
  void rangesAndLargeValuesAreNormal() {
    assertThat(
            List.of(
                LIST,
                update(500, LIST),
                update(20_000, GET),
                TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestTxn(update(500, LIST)))
                    .build(),
                DeleteRangeRequest.newBuilder().setKey(KEY).setRangeEnd(END).build()))
        .allMatch(request -> Priorities.of(request, false) == Priority.NORMAL);
  }

  @Test
  void keepAlivesAndHealthChecksAreUrgentUnlikeNewWatches() {
    RangeRequest health = GET.toBuilder().setKey(ByteString.copyFromUtf8("/p/health")).build();
    WatchRequest watch =
        WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.getDefaultInstance()).build();

    assertThat(Priorities.of(LeaseRequest.getDefaultInstance(), true)).isEqualTo(Priority.URGENT);
    assertThat(Priorities.of(health, false)).isEqualTo(Priority.URGENT);
    assertThat(Priorities.of(watch, true)).isEqualTo(Priority.NORMAL);
  }
}
