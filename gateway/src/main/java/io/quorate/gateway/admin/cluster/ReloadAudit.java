package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.ServerSettings;
import io.quorate.client.admin.ServerSettings.SettingChange;
import io.quorate.internal.v1.AuditEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Describes what a reload has changed, as details of an audit line. Servers with the same change
 * share an entry. The servers have masked their secrets before they reported them. Pure.
 */
final class ReloadAudit {
  private static final int MAX_CHANGES = 100;
  private static final int MAX_VALUE_CODE_POINTS = 500;
  private static final Pattern URL_CREDENTIALS = Pattern.compile("://[^/@\\s]+@");

  private ReloadAudit() {}

  static void describe(List<ServerSettings> servers, AuditEvent.Builder line) {
    Map<SettingChange, List<String>> changes = new LinkedHashMap<>();
    for (ServerSettings server : servers) {
      for (SettingChange change : server.applied()) {
        changes.computeIfAbsent(change, first -> new ArrayList<>()).add(server.server());
      }
    }
    changes.entrySet().stream()
        .limit(MAX_CHANGES)
        .forEach(entry -> {
          SettingChange change = entry.getKey();
          add(line, change.key(), shown(change.after()));
          add(line, "old_" + change.key(), shown(change.before()));
          add(line, "servers_" + change.key(), String.join(",", entry.getValue()));
        });
    if (changes.size() > MAX_CHANGES) {
      add(line, "changes_left_out", Integer.toString(changes.size() - MAX_CHANGES));
    }
    for (ServerSettings server : servers) {
      if (!server.state().equals("ok")) {
        add(
            line,
            server.state().equals("rejected") ? "rejected_by" : "no_response",
            server.server());
      }
    }
  }

  private static String shown(@Nullable String value) {
    if (value == null) {
      return "none";
    }
    String text = URL_CREDENTIALS.matcher(value).replaceAll("://***@");
    return text.codePointCount(0, text.length()) <= MAX_VALUE_CODE_POINTS
        ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_VALUE_CODE_POINTS)) + "...";
  }

  private static void add(AuditEvent.Builder line, String name, String value) {
    line.addDetailsBuilder().setName(name).setValue(value);
  }
}
