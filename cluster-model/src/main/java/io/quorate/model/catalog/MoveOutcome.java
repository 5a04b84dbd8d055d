package io.quorate.model.catalog;

/**
 * What the catalog has decided about a move, which both of its groups then apply. A decision
 * changes only if a recovery loses the target's copy: {@link Committed} then becomes {@link
 * Aborted} or {@link Forced}. {@link MoveCodec} has the stored form.
 */
public sealed interface MoveOutcome {
  Aborted ABORTED = new Aborted(0);

  /**
   * The shards stay in the source, and the target deletes its copy.
   *
   * @param revisionFloor the source continues above this revision, which the target may have issued
   *     before its recovery
   */
  record Aborted(long revisionFloor) implements MoveOutcome {}

  /** The shards are routed to the target from an epoch on, and the source deletes its rows. */
  sealed interface Rerouted extends MoveOutcome {
    long epoch();

    /** What the target had verified, as far as the catalog knows it. */
    VerifiedCopy copy();
  }

  /** The target takes the shards only if it still has the verified copy. */
  record Committed(long epoch, VerifiedCopy copy) implements Rerouted {}

  /** After a recovery, the target takes the shards with whatever rows it has. */
  record Forced(long epoch, VerifiedCopy copy) implements Rerouted {}
}
