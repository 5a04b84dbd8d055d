package io.quorate.runtime.settings;

import io.quorate.internal.v1.SettingsReport.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The differences between the running settings and those of the file. Pure.
 *
 * @param inForce the running settings with the applied changes
 */
record SettingsChanges(
    List<Change> applied, List<Change> needsRestart, Map<String, Setting.Value> inForce) {
  static SettingsChanges between(
      Map<String, Setting.Value> running, Map<String, Setting.Value> file) {
    SettingsChanges changes =
        new SettingsChanges(new ArrayList<>(), new ArrayList<>(), new LinkedHashMap<>(running));
    Map<String, Setting.Value> either = new TreeMap<>(running);
    either.putAll(file);
    either.forEach((key, any) -> {
      Setting.Value before = running.get(key);
      Setting.Value after = file.get(key);
      if (Objects.equals(before, after)) {
        return;
      }
      Change.Builder change = Change.newBuilder().setKey(key);
      if (before != null) {
        change.setBefore(before.toString());
      }
      if (after != null) {
        change.setAfter(after.toString());
      }
      if (any.setting().isReloadable()) {
        changes.applied.add(change.build());
        changes.inForce.compute(key, (same, old) -> after);
      } else {
        changes.needsRestart.add(change.build());
      }
    });
    return changes;
  }

  @Override
  public String toString() {
    return "applied=" + text(applied) + " needs_restart=" + text(needsRestart);
  }

  private static List<String> text(List<Change> changes) {
    return changes.stream().map(change -> change.getKey() + "=" + change.getAfter()).toList();
  }
}
