package io.quorate.storage.control.catalog;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.cluster.catalog.CatalogContent;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.Administration.Decision;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.OwnKeys;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Changes the catalog at the leader of {@code meta}: reads, plans, and writes under guards on what
 * was read. Changes run serially, since all write the audit log's head; if another leader has
 * written in between, the guards fail and the change is planned again.
 *
 * <p>Thread-safe. Callers time out by their own deadlines; a change that timed out may still be
 * applied.
 */
final class CatalogChanges {
  private static final int MAX_PENDING = 1_000;
  private static final int MAX_ATTEMPTS = 5;

  private final Supplier<Administration> administration;
  private final Supplier<CatalogContent> recent;
  private final AtomicInteger pending = new AtomicInteger();

  /** Completes when the newest change has ended, successfully or not. */
  private final AtomicReference<CompletionStage<?>> last =
      new AtomicReference<>(CompletableFuture.completedStage(true));

  CatalogChanges(Supplier<Administration> administration, Supplier<CatalogContent> recent) {
    this.recent = recent;
    this.administration = administration;
  }

  /**
   * Queues a change; fails with a {@link QuorateException} if it is rejected or the group fails.
   */
  CompletionStage<CatalogChanged> submit(Group meta, CatalogChange request) {
    if (pending.incrementAndGet() > MAX_PENDING) {
      pending.decrementAndGet();
      return CompletableFuture.failedStage(
          ErrorCode.OVERLOADED.error("too many catalog changes are pending; retry later"));
    }
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    return last.getAndSet(ended)
        .thenCompose(done -> attempt(meta, request, 1))
        .whenComplete((changed, error) -> {
          pending.decrementAndGet();
          ended.complete(true);
        });
  }

  /** Makes one attempt, from the applied state of a leader that is the only member. */
  CompletionStage<CatalogChanged> submitDespiteHold(Group meta, CatalogChange request) {
    Decision decision = meta.readOwnLocally(keys -> decide(meta, keys, request));
    return write(meta::proposeDespiteHold, decision).thenApply(Optional::orElseThrow);
  }

  private CompletionStage<CatalogChanged> attempt(Group meta, CatalogChange request, int number) {
    return meta.readOwn(keys -> decide(meta, keys, request))
        .thenCompose(decision -> write(meta::propose, decision))
        .thenCompose(changed -> {
          if (changed.isPresent()) {
            return CompletableFuture.completedStage(changed.get());
          } else if (number < MAX_ATTEMPTS) {
            return attempt(meta, request, number + 1);
          }
          throw ErrorCode.CONFLICT.error(
              "the change conflicted with concurrent catalog changes several times; retry it");
        });
  }

  /** Commits a decision; returns empty if the catalog has changed since it was read. */
  private static CompletionStage<Optional<CatalogChanged>> write(
      Function<Command, CompletionStage<CommandResult>> propose, Decision decision) {
    if (decision.transaction().mutations().isEmpty()) {
      return decision
          .refusal()
          .map(CompletableFuture::<Optional<CatalogChanged>>failedStage)
          .orElseGet(() -> CompletableFuture.completedStage(Optional.of(decision.answer())));
    }
    return propose
        .apply(decision.transaction())
        .thenApply(result -> {
          if (!(result instanceof CommandResult.Committed committed)) {
            return Optional.empty();
          }
          if (decision.refusal().isPresent()) {
            throw decision.refusal().get();
          }
          return Optional.of(
              decision.answer().toBuilder().setRevision(committed.revision()).build());
        });
  }

  private Decision decide(Group meta, OwnKeys keys, CatalogChange request) {
    return administration
        .get()
        .decide(new StoredCatalog(keys, recent.get()), request, meta.clock().clusterTime());
  }
}
