package io.quorate.gateway.etcd;

import io.quorate.etcd.v3.AlarmRequest;
import io.quorate.etcd.v3.AlarmResponse;
import io.quorate.etcd.v3.AlarmType;
import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.etcd.v3.MemberListResponse;
import io.quorate.etcd.v3.StatusResponse;
import io.quorate.gateway.etcd.auth.TenantIndex;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Locale;

/**
 * etcd's {@code Cluster} and {@code Maintenance} services. A tenant is a cluster whose members are
 * the gateways.
 */
record ClusterService(TenantStore store, TenantIndex tenants, EtcdConfig config) {
  /** The release of etcd whose behaviour this port follows. Clients choose features by it. */
  static final String VERSION = "3.7.4";

  static final String CLUSTER_VERSION = "3.7.0";

  void bind(List<Endpoint<?>> all) {
    EmptyRequest empty = EmptyRequest.getDefaultInstance();
    Endpoint.Service cluster = new Endpoint.Service("etcdserverpb.Cluster", RouteClass.OTHER, all);
    cluster.unary("MemberList cluster/member/list", empty, (call, request) -> members(call));
    for (String change : List.of("Add", "Remove", "Update", "Promote")) {
      cluster.unimplemented(
          "Member" + change + " cluster/member/" + change.toLowerCase(Locale.ROOT),
          "tenants share the cluster's members; an operator changes them with: quorate cluster");
    }
    Endpoint.Service maintenance =
        new Endpoint.Service("etcdserverpb.Maintenance", RouteClass.OTHER, all);
    maintenance.unary("Status maintenance/status", empty, (call, request) -> status(call));
    maintenance.unary("Alarm maintenance/alarm", AlarmRequest.getDefaultInstance(), this::alarms);
    // Storage nodes reclaim space by themselves.
    maintenance.unary(
        "Defragment maintenance/defragment",
        empty,
        (call, request) -> state(call).map(now -> call.response(now.revision())));
    String verified = "replicas compare their checksums by themselves; see: quorate cluster health";
    maintenance.unimplemented("Hash maintenance/hash", verified);
    maintenance.unimplemented("HashKV maintenance/hashkv", verified);
    maintenance.unimplemented(
        "MoveLeader maintenance/transfer-leadership",
        "gateways have no leader; the cluster balances the leaders of its groups");
    maintenance.unimplemented(
        "Downgrade maintenance/downgrade", "the version of etcd's API is fixed");
  }

  /** Needs no leader, as in etcd: clients discover the members in order to find one that works. */
  private Future<MemberListResponse> members(EtcdCall call) {
    HttpServerRequest request = call.transport().request();
    List<String> urls = config.urlsFor(request);
    MemberListResponse.Builder response = MemberListResponse.newBuilder().setHeader(call.header(0));
    for (String url : urls) {
      response.addMembers(
          MemberListResponse.Member.newBuilder()
              .setID(call.memberId(response.getMembersCount()))
              .setName(url.substring(url.indexOf("//") + 2))
              .addClientURLs(url));
    }
    return Future.succeededFuture(response.build());
  }

  private Future<ReadResult.TenantState> state(EtcdCall call) {
    return store.track(call.tenantId()).compose(tracked -> store.state(call.tenantId(), false));
  }

  private long quotaBytes(EtcdCall call) {
    return tenants
        .find(call.tenantId())
        .map(tenant -> tenant.getStorageQuota().getMaxBytes())
        .orElse(0L);
  }

  private boolean isFull(EtcdCall call, ReadResult.TenantState state) {
    return quotaBytes(call) > 0 && state.bytes() >= quotaBytes(call);
  }

  private Future<StatusResponse> status(EtcdCall call) {
    return state(call)
        .map(state ->
            StatusResponse.newBuilder()
                .setHeader(call.header(state.revision()))
                .setVersion(VERSION)
                .setStorageVersion(CLUSTER_VERSION)
                // Clients divide by the size.
                .setDbSize(Math.max(1, state.bytes()))
                .setDbSizeInUse(Math.max(1, state.bytes()))
                .setDbSizeQuota(quotaBytes(call))
                .setLeader(call.memberId(0))
                .setRaftTerm(EtcdCall.RAFT_TERM)
                .setRaftIndex(state.revision())
                .setRaftAppliedIndex(state.revision())
                .addAllErrors(isFull(call, state) ? List.of("alarm:NOSPACE") : List.of())
                .build());
  }

  /** The only alarm is that of a full quota. It ends by itself, so disarming it does nothing. */
  private Future<AlarmResponse> alarms(EtcdCall call, AlarmRequest request) {
    if (request.getAction() == AlarmRequest.Action.ACTIVATE) {
      throw EtcdException.own(GrpcStatus.UNIMPLEMENTED, "clients can't raise alarms");
    }
    return state(call)
        .map(state -> {
          AlarmResponse.Builder response =
              AlarmResponse.newBuilder().setHeader(call.header(state.revision()));
          if (request.getAction() == AlarmRequest.Action.GET && isFull(call, state)) {
            response.addAlarms(
                AlarmResponse.Alarm.newBuilder()
                    .setMemberID(call.memberId(0))
                    .setAlarm(AlarmType.NOSPACE));
          }
          return response.build();
        });
  }
}
