package io.quorate.gateway.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.BeginTransferRequest;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TransferCallsTest implements NodeClient {
  /** Its transfers begin at n1. Those of staff begin at n2. */
  private static final int TENANT = 3;

  private final Map<String, ErrorCode> rejections = new HashMap<>();

  @Override
  public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
    ErrorCode code = rejections.get(nodeId);
    return code == null ? Future.succeededFuture() : Future.failedFuture(code.error("rejected"));
  }

  private Future<String> begin(int tenantId, boolean isUpload) {
    CatalogView.Builder catalog = CatalogView.newBuilder();
    catalog.getClusterBuilder().setFormatLevel(FormatLevel.OPERATIONS.number());
    List.of("n1", "n2", "n3").forEach(nodeId -> catalog.addNodesBuilder().setNodeId(nodeId));
    BeginTransferRequest.Builder request = BeginTransferRequest.newBuilder().setTenantId(tenantId);
    if (isUpload) {
      request.getUploadBuilder().setSizeBytes(1_000);
    }
    return new TransferCalls(new TestCatalogs(catalog.build()), this).begin(request.build());
  }

  @Test
  void aFullNodeIsSkippedExceptForATenantsUpload() {
    rejections.putAll(Map.of("n1", ErrorCode.OVERLOADED, "n2", ErrorCode.OVERLOADED));

    assertThat(begin(TENANT, false).result()).isEqualTo("n3");
    assertThat(begin(Principal.SYSTEM_TENANT_ID, true).result()).isEqualTo("n3");
    assertThat(Problems.codeOf(begin(TENANT, true).cause())).isEqualTo(ErrorCode.OVERLOADED);
  }

  @Test
  void aTenantAtItsOwnLimitGetsNoOtherNode() {
    rejections.put("n1", ErrorCode.TOO_MANY_REQUESTS);

    assertThat(Problems.codeOf(begin(TENANT, false).cause()))
        .isEqualTo(ErrorCode.TOO_MANY_REQUESTS);
  }
}
