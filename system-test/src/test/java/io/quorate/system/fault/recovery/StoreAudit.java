package io.quorate.system.fault.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.fault.recovery.RecoveryJudge.Listed;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.http.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads every listed backup from the store itself, as {@code quorate backup extract} does. That is
 * far cheaper than a restore, and covers the backups of schedules and of restores in place.
 */
record StoreAudit(RecoverySequence sequence) {
  void run() throws IOException, InterruptedException {
    while (true) {
      JsonNode items = list();
      List<Listed> listed = new ArrayList<>();
      List<String> unreadable = new ArrayList<>();
      for (JsonNode backup : items) {
        read(backup, listed, unreadable);
      }
      // Retention may have deleted a backup meanwhile; then the listing has changed.
      if (unreadable.isEmpty() || list().equals(items)) {
        unreadable.forEach(sequence.judge::violated);
        sequence.judge.listed(listed);
        return;
      }
    }
  }

  private JsonNode list() throws InterruptedException {
    return sequence.gateway().insist("GET", "backups", "").required("items");
  }

  private void read(JsonNode backup, List<Listed> listed, List<String> unreadable)
      throws IOException {
    String id = backup.required("backup_id").asText();
    Path file = sequence.site.store().resolveSibling("extracted.ndjson");
    Files.deleteIfExists(file);
    List<String> command = new ArrayList<>(List.of("backup", "extract", id, file.toString()));
    command.addAll(List.of("--directory", sequence.site.store().toString()));
    command.addAll(List.of("--key-file", sequence.site.key().toString(), "--tenant", "default"));
    Command.Ended ended = Cli.runInProcess(Map.of(), new byte[0], command);
    if (ended.exitCode() != 0) {
      unreadable.add("the listed backup " + id + " can't be read: " + ended.err().strip());
      return;
    }
    Map<String, String> state = new HashMap<>();
    for (String line : Files.readAllLines(file)) {
      JsonNode item = Json.parse(line);
      if (item.required("key").asText().startsWith(ChainWriter.PREFIX)) {
        state.put(item.required("key").asText(), item.required("value").asText());
      }
    }
    boolean isOwn = sequence.backups.backups().stream().anyMatch(own -> own.id().equals(id));
    List<TenantHistory> histories = isOwn ? List.of(sequence.history) : sequence.allHistories();
    long stateMs = RecoverySequence.millis(backup, "state_at");
    Claim content = Claim.at("the backup " + id, histories, state, stateMs);
    listed.add(new Listed(id, backup.required("scheduled").asBoolean(), content));
  }
}
