package io.quorate.gateway.kv;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.model.kv.KeyOperation;
import io.vertx.core.Future;
import java.util.List;

/** Runs batches without a caller, and so without permissions, rate limits or a buffer budget. */
public final class Batches {
  private Batches() {}

  /** Returns the results of {@link BatchExecution#start}. */
  public static Future<List<Object>> run(
      Dispatcher dispatcher,
      RequestKey requestKey,
      List<KeyOperation> operations,
      long deadlineNanos) {
    BufferBudget.Share unlimited = new BufferBudget(Long.MAX_VALUE).of(requestKey.tenantId());
    return new BatchExecution(dispatcher, unlimited, requestKey, operations, deadlineNanos).start();
  }
}
