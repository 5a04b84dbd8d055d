package io.quorate.system.move;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.http.Response;
import io.quorate.system.move.Twin.Call;
import io.quorate.system.move.Twins.Pair;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * Random requests for the history of both {@link Twins}: compactions, reads of the past, watches
 * and reverts. They reach back as far as the routes remember moves.
 */
final class TwinHistory {
  private static final String SCAN = "/v1/kv?limit=9&prefix=" + Twins.PREFIX;

  /** The position of a state at both twins, and the number of moves before it. */
  private record Mark(Pair<String> position, int moves) {}

  private final Twins twins;
  private final TwinWrites writes;
  private final Random random;
  private final List<Mark> marks = new ArrayList<>();
  private int movesAtCompaction;

  TwinHistory(Twins twins, TwinWrites writes, Random random) throws Exception {
    this.twins = twins;
    this.writes = writes;
    this.random = random;
    twins.barrier();
    openWatches();
    scan();
  }

  private void openWatches() {
    twins.both.still().watch.open();
    twins.both.moving().watch.open();
  }

  /** Compares the current keys, and notes their position. */
  void scan() throws Exception {
    int moves = twins.moves();
    twins.requireEqual("a scan", twins.each(twin -> Twins.items(twin, SCAN)));
    marks.add(new Mark(twins.each(TwinHistory::position), moves));
  }

  private static String position(Twin twin) throws Exception {
    JsonNode revisions = twin.send(Call.of("GET", SCAN)).expect(200).json().required("revisions");
    return revisions.properties().stream()
        .map(group -> group.getKey() + ":" + group.getValue())
        .collect(Collectors.joining(","));
  }

  private Mark mark() throws Exception {
    if (!twins.reaches(marks.get(marks.size() - 1).moves())) {
      scan();
    }
    Mark last = marks.get(marks.size() - 1);
    marks.removeIf(mark -> !mark.equals(last) && !twins.reaches(mark.moves()));
    return writes.pick(marks);
  }

  private void saw(String kind, int moves, boolean isCompacted) {
    if (twins.moves() - moves > 1) {
      twins.saw(kind + (isCompacted ? " compacted" : " across moves"));
    }
  }

  /**
   * The barrier separates all earlier positions from the compact revision. A compaction may end a
   * watch that is catching up, so the live watches are read first, and start again afterwards.
   */
  void compact() throws Exception {
    readLiveWatches();
    movesAtCompaction = twins.moves();
    writes.send("compact", Call.json("/v1/compact", "{\"all_keys\":true}")).still().expect(200);
    twins.barrier();
    openWatches();
  }

  void readPast() throws Exception {
    List<TwinWrites.Version> versions =
        writes.versions().stream().filter(version -> twins.reaches(version.moves())).toList();
    if (versions.isEmpty() || random.nextBoolean()) {
      Mark mark = mark();
      Pair<List<String>> items =
          twins.each(
              twin -> Twins.items(twin, SCAN + "&before=" + twins.of(twin, mark.position())));
      twins.requireEqual("a scan at " + mark, items);
      saw("PAST scan", mark.moves(), items.still().get(0).contains("revision_compacted"));
    } else {
      TwinWrites.Version version = writes.pick(versions);
      String target = "/v1/kv/" + version.key() + "?revision=";
      Pair<Response> got =
          twins.compare(twin -> Call.of("GET", target + twins.of(twin, version.revision())));
      saw("PAST get", version.moves(), got.still().status() == 410);
    }
  }

  void listVersions() throws Exception {
    String target = "/v1/history?limit=4&key=" + writes.key();
    Pair<List<String>> all = twins.each(twin -> Twins.items(twin, target));
    if (twins.reaches(movesAtCompaction)) {
      twins.requireEqual(target, all);
      saw("HISTORY", movesAtCompaction, false);
    } else {
      int known = Math.min(all.still().size(), all.moving().size());
      twins.requireEqual(target, new Pair<>(all.still().subList(0, known), all.moving()));
    }
  }

  private void readLiveWatches() throws Exception {
    String barrier = twins.barrier();
    twins.requireEqual("the live watch", twins.each(twin -> twin.watch.readLive(barrier)));
  }

  void watch() throws Exception {
    if (random.nextBoolean()) {
      readLiveWatches();
      twins.saw("WATCH live");
      if (random.nextBoolean()) {
        writes.write();
        twins.both.still().watch.resume();
        twins.both.moving().watch.resume();
        twins.saw("WATCH resumed");
      }
      return;
    }
    Mark mark = mark();
    String barrier = twins.barrier();
    Pair<String> changes =
        twins.each(twin -> twin.watch.readAfter(twins.of(twin, mark.position()), barrier));
    twins.requireEqual("a watch after " + mark, changes);
    saw("WATCH", mark.moves(), changes.still().equals("revision_compacted"));
  }

  void revert() throws Exception {
    Mark mark = mark();
    String body =
        "{'prefix':'" + Twins.DATA + "','only_deleted':" + random.nextBoolean() + ",'before':'%s'}";
    Pair<String> bodies = mark.position().map(body::formatted);
    Pair<Response> preview =
        twins.compare(twin -> Call.json("/admin/v1/reverts:preview", twins.of(twin, bodies)));
    twins.requireEqual(
        "a revert with " + bodies.moving(),
        twins.each(twin -> revert(twin, twins.of(twin, bodies))));
    saw("REVERT", mark.moves(), preview.still().status() == 410);
    scan();
  }

  /** Returns the counts of the job, or else its state or the code of its rejection. */
  private static String revert(Twin twin, String body) throws Exception {
    Response started = twin.send(Call.json("/admin/v1/reverts", body));
    if (started.status() != 201) {
      return started.json().required("code").asText();
    }
    Call get = Call.of("GET", "/admin/v1/reverts/" + started.json().at("/job/job_id").asText());
    JsonNode ended =
        Await.until(
            "the revert ends",
            () -> twin.send(get).expect(200).json(),
            revert -> revert.at("/job/state").asText().matches("ok|failed|cancelled"));
    return ended.at("/job/state").asText().equals("ok")
        ? List.of(ended.required("restored"), ended.required("deleted"), ended.required("skipped"))
            .toString()
        : ended.at("/job/state").asText();
  }
}
