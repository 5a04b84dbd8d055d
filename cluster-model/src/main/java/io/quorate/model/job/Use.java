package io.quorate.model.job;

/** What a job or a change does to a resource. {@link Conflicts} says which uses go together. */
public enum Use {
  // Of tenants.
  BACKUP("is a backup of tenant %s: wait for it, or cancel it"),
  /** A restore into tenants that it has created. */
  RESTORE("is a restore of tenant %s: wait for it, or cancel it"),
  RESTORE_IN_PLACE(RESTORE.activity),
  REVERT("is reverting some of these keys; retry when it has ended"),
  /** A revert that still lets one move hand the tenant's shards over. */
  YIELDING_REVERT(REVERT.activity),
  MOVE("is moving the shards of %s; wait for it, or cancel it"),
  /** The step of a move that changes the routes. */
  HANDOVER,
  /** The start of a backup by its schedule. */
  SCHEDULED_BACKUP,
  /** A suspension, a deletion or the acceptance of lost shards, or the reverse. */
  TENANT_CHANGE,
  TENANT_PURGE,

  // Of groups.
  MEMBER_CHANGE(
      "is changing the members of group %s: wait for it, or cancel it: quorate job cancel %s"),
  /** The job has yet to read or write the group's keys. */
  GROUP_ACCESS,
  /** The group is the source or the target of a move. */
  SHARD_COPY,
  /** Claimed for the group, and for all tenants, because any of them may have to move. */
  GROUP_REMOVAL(MOVE.activity),
  /** The last step of a removal. */
  GROUP_DELETION,

  // Of nodes.
  ROLLING_RESTART("is already restarting nodes: wait for it, or cancel it"),
  /** The job has yet to restart the node, or to add a replica to it. */
  NODE_ACCESS,
  /** The node is about to stop, so it must lead no groups. */
  LEADER_DRAIN,
  NODE_REMOVAL;

  /** Follows a job's id in an error. Its arguments are the claim's name and that id. */
  final String activity;

  Use() {
    this("needs %s: wait for it, or cancel it: quorate job cancel %s");
  }

  Use(String activity) {
    this.activity = activity;
  }
}
