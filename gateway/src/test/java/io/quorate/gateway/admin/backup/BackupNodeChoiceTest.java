package io.quorate.gateway.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupInfo;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.BackupList;
import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Node n1 has the only replica of the catalog; n2 and n3 have none. */
final class BackupNodeChoiceTest {

  @Test
  void backupsAreListedByANodeThatHasTheStore() {
    Future<List<BackupInfo>> listed =
        list(Map.of("n1", ErrorCode.BACKUP_STORE_MISSING, "n2", ErrorCode.UNAVAILABLE));

    assertThat(listed.succeeded()).isTrue();
  }

  @Test
  void theStoreIsMissingIfNoNodeThatRepliesHasOne() {
    Future<List<BackupInfo>> listed =
        list(
            Map.of(
                "n1",
                ErrorCode.BACKUP_STORE_MISSING,
                "n2",
                ErrorCode.BACKUP_STORE_MISSING,
                "n3",
                ErrorCode.UNAVAILABLE));

    assertThat(Problems.codeOf(listed.cause())).isEqualTo(ErrorCode.BACKUP_STORE_MISSING);
  }

  private static Future<List<BackupInfo>> list(Map<String, ErrorCode> failures) {
    CatalogView.Builder catalog = TestCatalogs.view().toBuilder();
    List.of("n1", "n2", "n3").forEach(node -> catalog.addNodesBuilder().setNodeId(node));
    NodeClient nodes =
        new NodeClient() {
          @Override
          @SuppressWarnings("unchecked") // Only backups are listed.
          public <Q, R> Future<R> call(
              String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
            ErrorCode failure = failures.get(nodeId);
            return failure == null
                ? Future.succeededFuture((R) BackupList.getDefaultInstance())
                : Future.failedFuture(failure.error(nodeId));
          }
        };
    return new CatalogClient(nodes, new TestCatalogs(catalog.build()), 0)
        .backups(Methods.NODE_LIST_BACKUPS, "");
  }
}
