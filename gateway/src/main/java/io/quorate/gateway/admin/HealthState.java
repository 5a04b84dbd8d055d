package io.quorate.gateway.admin;

import io.quorate.client.admin.GroupInfo;
import java.util.Locale;

/** Health of a group or of the cluster, from best to worst. */
enum HealthState {
  HEALTHY,
  /** It serves, or will after an election, but something needs a person's attention. */
  DEGRADED,
  /** Too few voters are up to elect a leader or to commit anything. */
  NO_QUORUM,
  /** Nothing answered at all: the fault may be between here and there. */
  UNREACHABLE;

  /** Nothing can be committed, as far as is known. */
  static boolean isWithoutQuorum(GroupInfo group) {
    return NO_QUORUM.is(group.state()) || UNREACHABLE.is(group.state());
  }

  boolean is(String id) {
    return id().equals(id);
  }

  String id() {
    return name().toLowerCase(Locale.ROOT);
  }
}
