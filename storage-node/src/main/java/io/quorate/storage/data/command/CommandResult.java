package io.quorate.storage.data.command;

import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.op.Outcome;

/** The result of a {@link Command}. The same log gives the same results on every replica. */
public sealed interface CommandResult {

  /** The result of a {@link Command.Data}. */
  record Data(Outcome outcome) implements CommandResult {}

  /**
   * A transaction took effect.
   *
   * @param revision the revision of its changes, or the group's when it changed nothing
   */
  record Committed(long revision) implements CommandResult {}

  /**
   * A transaction changed nothing; {@code key} belongs to the first guard that failed.
   *
   * @param modRevision the key's current mod revision, 0 when it is absent
   */
  record GuardFailed(byte[] key, long modRevision) implements CommandResult {}

  /**
   * The result of a {@link Command.Expire}.
   *
   * @param keys the number of deleted keys, those of leases included
   * @param leases the number of leases that expired or had more of their keys deleted
   */
  record Expired(int keys, int leases) implements CommandResult {}

  /**
   * The result of a {@link Command.RemoveTenant}.
   *
   * @param done nothing of the tenant is left
   */
  record Removed(boolean done) implements CommandResult {}

  /** The result of a {@link Command.Move}: the tenant's last move, which may be another one. */
  record Moved(MoveStatus status) implements CommandResult {}

  /** The result of a {@link Command.CommitStep}. */
  record Stepped(TxnReply reply) implements CommandResult {}

  /** The result of all other commands, which cannot be rejected. */
  record Done() implements CommandResult {}

  CommandResult DONE = new Done();
}
