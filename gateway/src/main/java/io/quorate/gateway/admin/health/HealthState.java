package io.quorate.gateway.admin.health;

import io.quorate.client.admin.GroupInfo;
import java.util.Locale;

/** Health of a group or of the cluster, from best to worst. */
public enum HealthState {
  HEALTHY,
  /** A quorum is up, but something needs an operator's attention. */
  DEGRADED,
  /** Too few voters are up to elect a leader or to commit anything. */
  NO_QUORUM,
  /** No node or replica replied: the fault may be in the network between them and the gateway. */
  UNREACHABLE;

  /** Whether the group can't commit, as far as the gateway knows. */
  public static boolean isWithoutQuorum(GroupInfo group) {
    return NO_QUORUM.is(group.state()) || UNREACHABLE.is(group.state());
  }

  boolean is(String id) {
    return id().equals(id);
  }

  String id() {
    return name().toLowerCase(Locale.ROOT);
  }
}
