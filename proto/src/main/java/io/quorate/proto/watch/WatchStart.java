package io.quorate.proto.watch;

import io.quorate.proto.routing.TenantRoute.GroupShards;
import java.util.List;

/** Where a watch begins. */
public sealed interface WatchStart {
  /**
   * Returns the first positions of a watch of these groups.
   *
   * @throws io.quorate.proto.error.QuorateException if this start does not fit the groups
   */
  default Positions positions(List<GroupShards> groups) {
    List<String> groupIds = groups.stream().map(GroupShards::groupId).toList();
    if (this instanceof Resume resume) {
      return Positions.resume(resume.token(), groupIds);
    } else if (this instanceof FromRevision from) {
      return Positions.before(from.revision(), groupIds);
    }
    return new Positions(groupIds, new long[groupIds.size()]);
  }

  /**
   * Starts after all writes that were acknowledged before the watch opened. Its positions are 0
   * until the caller replaces them with the groups' current revisions.
   */
  record Now() implements WatchStart {}

  /** Resumes after the changes that were delivered with this token. */
  record Resume(String token) implements WatchStart {}

  /** Starts at this revision, inclusive; one group must hold all the keys. */
  record FromRevision(long revision) implements WatchStart {}
}
