package io.quorate.storage.background.backup.transfer;

import io.quorate.internal.v1.AuditEvent;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a result to the audit log, with enough attempts to outlast an election. Blocks.
 *
 * @param log calls the probable leader of {@code meta} once
 */
public record ResultAudit(Function<List<AuditEvent>, Future<?>> log)
    implements Consumer<AuditEvent> {
  private static final Logger LOG = LoggerFactory.getLogger(ResultAudit.class);
  private static final int ATTEMPTS = 20;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  @Override
  public void accept(AuditEvent event) {
    for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
      try {
        var _ = log.apply(List.of(event)).toCompletionStage().toCompletableFuture().join();
        return;
      } catch (CompletionException e) {
        LOG.debug("audit line not written attempt={} error={}", attempt, e.getMessage());
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
    LOG.warn(
        "result not written to the audit log request={} action={} target={} result={}",
        event.getActor().getRequestId(),
        event.getAction(),
        event.getTarget(),
        event.getResult());
  }
}
