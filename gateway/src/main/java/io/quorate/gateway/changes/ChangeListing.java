package io.quorate.gateway.changes;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.gateway.json.JsonWriter;
import io.quorate.model.kv.NewestChanges;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.ChangeMark;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Modification;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A page of changes. A change has the keys of one job, or with one time and one author, so a page
 * ends between two times if it can. Pure.
 *
 * @param hasMore whether another page follows
 * @param continues whether that page has more keys of this page's only time
 */
record ChangeListing(List<Entry> entries, boolean hasMore, boolean continues) {
  static ChangeListing of(NewestChanges found) {
    List<Entry> all = found.entries();
    if (!found.hasMore()) {
      return new ChangeListing(all, false, false);
    }
    List<Entry> whole =
        all.stream()
            .takeWhile(entry -> ChangeMark.of(entry).timeMs() > found.thresholdMs())
            .toList();
    return new ChangeListing(
        whole.isEmpty() ? all.subList(0, all.size() - 1) : whole, true, whole.isEmpty());
  }

  ChangeMark end() {
    return ChangeMark.of(entries.get(entries.size() - 1));
  }

  void writeItems(JsonWriter out, JsonGenerator json) throws IOException {
    Map<Long, Modification> firstOfJobs = new HashMap<>();
    entries.stream()
        .map(Entry::modified)
        .filter(modified -> jobOf(modified) != 0)
        .forEach(modified -> firstOfJobs.put(jobOf(modified), modified));
    Map<Modification, List<Entry>> changes = new LinkedHashMap<>();
    for (Entry entry : entries) {
      Modification modified = Objects.requireNonNull(entry.modified());
      changes
          .computeIfAbsent(
              firstOfJobs.getOrDefault(jobOf(modified), modified), first -> new ArrayList<>())
          .add(entry);
    }
    json.writeArrayFieldStart("items");
    for (Map.Entry<Modification, List<Entry>> change : changes.entrySet()) {
      json.writeStartObject();
      out.modified(change.getKey());
      json.writeArrayFieldStart("keys");
      for (Entry entry : change.getValue()) {
        json.writeStartObject();
        json.writeStringField("type", entry.version() == 0 ? "delete" : "put");
        out.bytes("key", entry.key());
        json.writeNumberField("revision", entry.modRevision());
        json.writeNumberField("version", entry.version());
        json.writeEndObject();
      }
      json.writeEndArray();
      if (continues) {
        json.writeBooleanField("continues", true);
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static long jobOf(@Nullable Modification modified) {
    Author author = modified == null ? null : modified.author();
    return author == null ? 0 : author.jobId();
  }
}
