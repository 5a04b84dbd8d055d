package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;

/** Requests for a cluster that a rebuild has replaced. */
public interface TakeoverRequests {
  @RequiredPermission(Permission.CLUSTER_RECOVER)
  @AdminRoute(
      value = "POST /admin/v1/takeovers/{cluster}:undo",
      summary = "Accept writes again, although a rebuild has replaced this cluster",
      description =
          "For a rebuild that was a mistake or has failed. Stop its servers first, because this request does not. While the cluster checks that they have stopped, the request fails with `change_in_progress`; repeat it every few seconds.",
      status = 204)
  record UndoTakeover(
      @Schema(
              value = "The id of the rebuilt cluster, as the finding `cluster_replaced` names it",
              example = "3f9a1c52-7b1e-4c8a-9d26-5e0f4a7b8c91")
          String cluster)
      implements AdminRequest<Void> {}
}
