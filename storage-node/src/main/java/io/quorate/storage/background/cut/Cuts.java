package io.quorate.storage.background.cut;

import io.quorate.internal.v1.Cut;
import java.util.Collection;
import java.util.concurrent.CompletionStage;

/** Takes consistent cuts, on any node. Thread-safe and non-blocking. */
public interface Cuts {
  /**
   * Finds a revision for each group such that a tenant's keys were in exactly those states at one
   * instant between this call and its completion.
   *
   * @param tenantId 0 for all keys, internal ones included
   * @return completes on a thread that must not be blocked. Fails with a retryable {@link
   *     io.quorate.proto.error.QuorateException} after five to eight seconds without a cut, and at
   *     once while some nodes run a version without cuts.
   */
  CompletionStage<Cut> take(Collection<String> groupIds, int tenantId);
}
