package io.quorate.gateway.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.Handover;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.RevisionChanges;
import io.quorate.model.watch.WatchCursor;
import io.quorate.model.watch.WatchStart;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.TransactionPart;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class TransactionMergeTest {
  private static final List<String> GROUPS = List.of("g1", "g2", "g3");

  /** A change of the key that is named after its transaction, whose id is 0 if it has one group. */
  private record Write(long revision, long id, String key) {}

  private final Map<String, List<Write>> history = new HashMap<>();

  private void write(String group, long revision, long id, String key) {
    history.computeIfAbsent(group, none -> new ArrayList<>()).add(new Write(revision, id, key));
  }

  private ReadResult.Changed page(String group, long after, int size) {
    List<Write> writes =
        history.getOrDefault(group, List.of()).stream()
            .filter(write -> write.revision() > after)
            .limit(size)
            .toList();
    return new ReadResult.Changed(
        writes.size() == size ? writes.get(size - 1).revision() : 1_000,
        writes.stream()
            .map(write ->
                new Change(write.key().getBytes(UTF_8), write.revision(), null, null, false))
            .toList(),
        writes.stream()
            .filter(write -> write.id() != 0)
            .map(write -> new TransactionPart(write.revision(), write.id(), 3))
            .toList());
  }

  private static WatchCursor cursor(RoutingTable table, String token) {
    return WatchCursor.of(table.tenant(2).layout(-1), new WatchStart.Resume(token));
  }

  private List<RevisionChanges> read(RoutingTable table, String from, String target, int pageSize) {
    List<RevisionChanges> events = new ArrayList<>();
    WatchCursor cursor = cursor(table, from);
    while (!cursor.at().text().equals(target)) {
      TransactionMerge merge = new TransactionMerge(cursor, Positions.parse(target));
      for (int part : merge.unread()) {
        merge.add(part, page(cursor.at().group(part), cursor.at().at(part), pageSize));
      }
      WatchPage page = merge.merge();
      assertThat(page.after().text()).isNotEqualTo(cursor.at().text());
      events.addAll(page.transactions());
      cursor = new WatchCursor(cursor.layout(), page.after()).settled();
    }
    return events;
  }

  private static List<String> keys(List<RevisionChanges> events) {
    return events.stream()
        .map(event ->
            event.changes().stream()
                .map(change -> new String(change.key(), UTF_8))
                .collect(Collectors.joining()))
        .toList();
  }

  private void assertWholeFromEveryEvent(
      RoutingTable table, String from, String target, List<String> expected) {
    for (int pageSize : List.of(1, 3, 100)) {
      List<RevisionChanges> events = read(table, from, target, pageSize);
      assertThat(keys(events)).containsExactlyInAnyOrderElementsOf(expected);
      for (int i = 0; i < events.size(); i++) {
        assertThat(keys(read(table, events.get(i).at().text(), target, pageSize)))
            .containsExactlyInAnyOrderElementsOf(keys(events.subList(i + 1, events.size())));
      }
    }
  }

  @Test
  void eachTransactionIsOneEventWhicheverOfItsPartsAreWatched() {
    Random random = new Random(1);
    List<String> expected = new ArrayList<>();
    for (int id = 1; id <= 40; id++) {
      List<String> groups = new ArrayList<>(GROUPS);
      Collections.shuffle(groups, random);
      int parts = 1 + random.nextInt(3);
      for (String group : groups.subList(0, parts)) {
        write(group, id, parts == 1 && random.nextBoolean() ? 0 : id, id + ";");
      }
      expected.add((id + ";").repeat(parts));
    }
    write("g1", 51, 51, "after the target");
    assertWholeFromEveryEvent(
        WatchHubTest.Table.of("g1", "g2", "g3", "g3"),
        "g1:0,g2:0,g3:0",
        "g1:50,g2:50,g3:50",
        expected);
  }

  @Test
  void aTransactionAfterAMoveWaitsForItsPartInTheNewGroup() {
    Handover move =
        Handover.newBuilder()
            .setEpoch(2)
            .setSource("g2")
            .setSourceRevision(10)
            .setTarget("g3")
            .setTargetRevision(20)
            .build();
    write("g1", 1, 1, "b");
    write("g2", 5, 1, "a");
    write("g2", 11, 0, "deleted by the move");
    write("g3", 19, 0, "copied by the move");
    write("g1", 2, 2, "c");
    write("g3", 21, 2, "d");
    assertWholeFromEveryEvent(
        WatchHubTest.Table.afterMove(move), "g1:0,g2:0", "g1:50,g3:50", List.of("ab", "cd"));
  }

  @Test
  void onlyRevisionsWithoutUndeliveredChangesAreSkipped() {
    RoutingTable table = WatchHubTest.Table.of("g1", "g2");
    WatchCursor own = cursor(table, "g1:1,g2:1");
    WatchCursor plain = cursor(table, "g1:30,g2:40");
    write("g1", 7, 0, "a");
    write("g1", 9, 0, "b");
    IdleRevisions idle = new IdleRevisions();
    assertThat(idle.saw(WatchPage.of(own.at(), 0, page("g1", 1, 2)), own.at())).isTrue();
    assertThat(idle.skip(own, plain).at()).hasToString("g1:6,g2:40");
    assertThat(idle.skip(cursor(table, "g1:7,g2:1"), plain).at()).hasToString("g1:7,g2:40");
    assertThat(idle.skip(cursor(table, "g1:9,g2:50"), plain).at()).hasToString("g1:30,g2:50");
  }
}
