package io.quorate.gateway.audit;

import io.quorate.internal.v1.AuditRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Filters audit log lines by their members. Pure.
 *
 * @param wanted values by member name; a trailing asterisk makes a value match as a prefix
 * @param excludedActions the actions that are left out, matched likewise
 * @param untilMs exclusive
 */
public record AuditFilter(
    Map<String, String> wanted, List<String> excludedActions, long sinceMs, long untilMs) {
  public static final Set<String> MEMBERS =
      Set.of("actor", "action", "target", "result", "address", "request_id");

  public AuditFilter {
    wanted = Map.copyOf(wanted);
    excludedActions = List.copyOf(excludedActions);
  }

  public AuditFilter(Map<String, String> wanted, List<String> excludedActions) {
    this(wanted, excludedActions, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  boolean accepts(AuditRecord record) {
    return record.getTimeMs() >= sinceMs
        && record.getTimeMs() < untilMs
        && wanted.entrySet().stream()
            .allMatch(one -> matches(valueOf(record, one.getKey()), one.getValue()))
        && excludedActions.stream().noneMatch(action -> matches(record.getAction(), action));
  }

  private static String valueOf(AuditRecord record, String member) {
    return switch (member) {
      case "actor" -> record.getActor().getTenant() + "/" + record.getActor().getSubject();
      case "action" -> record.getAction();
      case "target" -> record.getTarget();
      case "result" -> record.getResult();
      case "address" -> record.getActor().getAddress();
      case "request_id" -> record.getActor().getRequestId();
      default -> throw new IllegalArgumentException("no line has a member " + member);
    };
  }

  private static boolean matches(String value, String wanted) {
    return wanted.endsWith("*")
        ? value.startsWith(wanted.substring(0, wanted.length() - 1))
        : value.equals(wanted);
  }
}
