package io.quorate.cli.identity;

import io.quorate.client.admin.GrantInfo;
import io.quorate.proto.key.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** Compares the grants of roles. Pure. */
final class RoleGrants {
  private RoleGrants() {}

  /** Returns the rights of {@code wanted} that {@code held} does not cover completely. */
  static List<GrantInfo> missing(List<GrantInfo> wanted, List<GrantInfo> held) {
    List<GrantInfo> missing = new ArrayList<>();
    for (GrantInfo grant : wanted) {
      boolean read = grant.read() && !covers(held, GrantInfo::read, grant);
      boolean write = grant.write() && !covers(held, GrantInfo::write, grant);
      if (read || write) {
        missing.add(new GrantInfo(read, write, grant.start(), grant.end()));
      }
    }
    return missing;
  }

  private static boolean covers(List<GrantInfo> held, Predicate<GrantInfo> verb, GrantInfo keys) {
    KeyRange rest = new KeyRange(keys.start(), keys.end());
    for (GrantInfo grant :
        held.stream()
            .filter(verb)
            .sorted(Comparator.comparing(GrantInfo::start, Arrays::compareUnsigned))
            .toList()) {
      KeyRange range = new KeyRange(grant.start(), grant.end());
      if (range.contains(rest.start())) {
        if (!range.endsBefore(rest)) {
          return true;
        }
        rest = new KeyRange(range.end(), rest.end());
      }
    }
    return false;
  }
}
