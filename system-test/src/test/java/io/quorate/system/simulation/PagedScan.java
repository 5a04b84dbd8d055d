package io.quorate.system.simulation;

import static io.quorate.system.simulation.World.MS;

import io.quorate.gateway.scan.ResumedScans;
import io.quorate.gateway.scan.Scanner;
import io.quorate.model.scan.ScanRange;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import io.quorate.system.simulation.ReferenceState.Place;
import io.quorate.system.simulation.ReferenceState.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A scan whose pages go to random gateways. Its rows are compared with the reference model. */
final class PagedScan {
  /** A page may take several fetches, one after the other. */
  private static final int FETCHES = 5;

  private final SimulatedClient client;
  private final World world;
  private final ScanRange range;
  private final int limit;
  private final List<Row> rows = new ArrayList<>();
  private final Map<Place, Long> floors = new HashMap<>();
  private @Nullable String token;
  private @Nullable Map<String, Long> revisions;

  private final String prefix;
  private long calledNanos;

  /** The position of a scan of the past; else empty. */
  private final Map<String, Long> past = new TreeMap<>();

  PagedScan(SimulatedClient client, String prefix) {
    this.client = client;
    this.world = client.world();
    this.prefix = prefix;
    this.range = ScanRange.ofPrefix(SimulatedKeys.bytes(prefix), false, world.chance(300));
    this.limit = 1 + world.below(6);
  }

  /** Scans the revisions that the groups have at this moment, a little later. */
  void startInThePast() {
    Cluster cluster = client.cluster();
    cluster.groupIds().forEach(id -> past.put(id, cluster.reference(id).state().revision()));
    client.process().after(world.between(0, 200 * MS), "scans the past", this::page);
  }

  void start() {
    calledNanos = world.nowNanos();
    for (int shard = 0; shard < Catalog.SHARDS; shard++) {
      Place place = new Place(client.tenantId(), shard);
      floors.put(place, client.floors().of(place));
    }
    page();
  }

  private void page() {
    SimulatedGateway gateway = client.gateway();
    long timeout = client.timeoutNanos();
    Scanner scanner;
    try {
      String from = token;
      scanner =
          from == null
              ? begin(gateway)
              : ResumedScans.of(gateway.dispatcher(), client.tenantId(), range, from);
    } catch (QuorateException e) {
      ClientResults.of(world, e);
      client.next();
      return;
    }
    CallWatch watch =
        new CallWatch(
            world,
            client.process(),
            gateway,
            "scan",
            FETCHES * (timeout + CallWatch.SLACK_NANOS),
            client::next);
    scanner
        .next(new Scanner.Budget(limit, 1 << 20, world.nowNanos() + 100 * MS, timeout))
        .onComplete(answer ->
            watch.answered(
                answer,
                it -> {
                  if (it.failed()) {
                    ClientResults.of(world, it.cause());
                    client.next();
                  } else {
                    took(scanner, it.result());
                  }
                }));
  }

  private Scanner begin(SimulatedGateway gateway) {
    return past.isEmpty()
        ? Scanner.begin(gateway.dispatcher(), client.tenantAtGateway(), range, false)
        : ResumedScans.at(gateway.dispatcher(), client.tenantId(), range, past);
  }

  private void took(Scanner scanner, Scanner.Chunk chunk) {
    for (Entry entry : chunk.rows()) {
      String value = ReferenceState.text(entry.value());
      if (!ReferenceState.text(entry.key()).startsWith(RandomTxns.ACCOUNTS)) {
        client.requireOwn(value);
      }
      rows.add(
          new Row(
              ReferenceState.text(entry.key()),
              value,
              entry.modRevision(),
              entry.createRevision(),
              entry.version()));
    }
    judge(scanner.revisions(), chunk.more());
    world.note(client.process().id(), "page", "", rows.size());
    if (chunk.more() && !chunk.rows().isEmpty()) {
      token = scanner.pageToken();
      client.process().after(world.between(0, 300 * MS), "next page", this::page);
    } else {
      client.next();
    }
  }

  private long ownedSince(Place place, String group, long revision) {
    return client.cluster().reference(group).state().ownedSince(place, revision);
  }

  /** Counts the shards that had never had an owner at a past position, and therefore no keys. */
  private long unassignedShards(Map<String, Long> read) {
    if (past.isEmpty()) {
      return 0;
    }
    Map<String, Long> all = new TreeMap<>(past);
    all.putAll(read);
    return IntStream.range(0, Catalog.SHARDS)
        .mapToObj(shard -> new Place(client.tenantId(), shard))
        .filter(place ->
            all.entrySet().stream()
                .allMatch(group -> ownedSince(place, group.getKey(), group.getValue()) == 0))
        .count();
  }

  private void judge(Map<String, Long> pageRevisions, boolean more) {
    Map<String, Long> first = revisions == null ? pageRevisions : revisions;
    boolean isFirst = revisions == null;
    revisions = first;
    List<Row> expected = new ArrayList<>();
    int owned = 0;
    Map<Place, SerialModel.ShardPosition> position = new HashMap<>();
    for (String group : first.keySet()) {
      long revision = first.get(group);
      for (int shard = 0; shard < Catalog.SHARDS; shard++) {
        Place place = new Place(client.tenantId(), shard);
        long since = ownedSince(place, group, revision);
        // A paused source still owns a shard that its target has adopted, and may have changed.
        boolean hasLaterOwner =
            first.entrySet().stream()
                .anyMatch(other -> ownedSince(place, other.getKey(), other.getValue()) > since);
        if (since <= 0 || (!past.isEmpty() && hasLaterOwner)) {
          continue;
        }
        owned++;
        position.put(place, new SerialModel.ShardPosition(since, revision));
        if (isFirst && past.isEmpty()) {
          client.floors().told(place, floors.getOrDefault(place, 0L), revision);
        }
        expected.addAll(
            client
                .cluster()
                .reference(group)
                .state()
                .at(
                    place,
                    ReferenceState.text(range.start()),
                    ReferenceState.text(range.end()),
                    revision));
      }
    }
    Comparator<Row> order = Comparator.comparing(Row::key);
    expected.sort(range.reverse() ? order.reversed() : order);
    boolean fits =
        owned + unassignedShards(first) == Catalog.SHARDS
            && first.equals(pageRevisions)
            && rows.size() <= expected.size()
            && rows.equals(expected.subList(0, rows.size()))
            && (more || rows.size() == expected.size());
    world.require(
        fits,
        Invariant.SCAN_IS_ONE_REVISION,
        () ->
            "at %s, then %s, with the shards %s: %s%s instead of %s"
                .formatted(
                    first, pageRevisions, position, rows, more ? " and more" : "", expected));
    if (isFirst) {
      client.cluster().serial().judgeScan(client.tenantId(), prefix, position, calledNanos);
      if (first.entrySet().stream()
          .anyMatch(read -> read.getValue() < past.getOrDefault(read.getKey(), 0L))) {
        world.count(Coverage.EARLIER_POSITION);
      }
    }
  }
}
