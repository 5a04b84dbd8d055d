package io.quorate.client;

import io.quorate.proto.error.QuorateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Splits a batch by group, since a node only serves the groups it leads. Each part is a separate
 * call with its own request id and retries. Operations on one key stay in one part, in order.
 */
final class DirectBatch extends AsyncChain<List<BatchResult>> {
  private final int size;
  private final List<Part> parts = new ArrayList<>();

  private record Part(int[] indexes, CompletableFuture<List<BatchResult>> sent) {}

  private DirectBatch(int size) {
    this.size = size;
  }

  /**
   * Returns the indexes of each group's operations; null if the routing table lacks the group of a
   * key, or if an operation needs the gateway, so that the batch must be sent whole.
   */
  static @Nullable List<int[]> split(List<ClientOperation> operations, Routes routes) {
    Map<String, List<Integer>> byGroup = new TreeMap<>();
    for (int i = 0; i < operations.size(); i++) {
      ClientOperation operation = operations.get(i);
      String group = routes.groupOf(operation.key());
      if (group == null || !OperationMessages.isSupported(operation.condition())) {
        return null;
      }
      byGroup.computeIfAbsent(group, id -> new ArrayList<>()).add(i);
    }
    return byGroup.values().stream()
        .map(indexes -> indexes.stream().mapToInt(i -> i).toArray())
        .toList();
  }

  /** Sends the parts and merges their results. */
  static DirectBatch send(
      Batch batch, List<int[]> split, Function<Batch, CompletableFuture<List<BatchResult>>> send) {
    DirectBatch whole = new DirectBatch(batch.size());
    for (int[] indexes : split) {
      whole.parts.add(new Part(indexes, send.apply(batch.subset(indexes))));
    }
    CompletableFuture<?>[] all =
        whole.parts.stream().map(Part::sent).toArray(CompletableFuture<?>[]::new);
    var _ =
        whole.whenComplete(
            (results, error) -> whole.parts.forEach(part -> part.sent().cancel(true)));
    var _ =
        CompletableFuture.allOf(all)
            .whenComplete((done, error) -> whole.guarded(() -> whole.finish(error)));
    return whole;
  }

  /** Fails the batch if all parts failed; otherwise each operation gets its own result. */
  private void finish(@Nullable Throwable error) {
    if (error != null && parts.stream().allMatch(part -> part.sent().isCompletedExceptionally())) {
      completeExceptionally(unwrapped(error));
      return;
    }
    BatchResult[] results = new BatchResult[size];
    for (Part part : parts) {
      for (int i = 0; i < part.indexes().length; i++) {
        results[part.indexes()[i]] = result(part, i);
      }
    }
    complete(List.of(results));
  }

  private static BatchResult result(Part part, int index) {
    try {
      return part.sent().join().get(index);
    } catch (RuntimeException e) {
      if (unwrapped(e) instanceof QuorateException error) {
        return NodeMessages.refused(error.code(), error.detail(), 0);
      }
      throw e;
    }
  }
}
