package io.quorate.system.simulation;

import static io.quorate.system.simulation.ReferenceState.text;

import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.system.simulation.ReferenceState.Place;
import io.quorate.system.simulation.ReferenceState.Row;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tenants' keys as one copy without groups, locks or intents. A single write takes effect when
 * its group commits it, and a whole transaction at its commit point. Both lie between a call and
 * its response, so a run is strictly serializable if all groups and clients agree with this model.
 */
final class SerialModel {
  /** The start of the absent key that each transaction reads last, by which the logs name it. */
  private static final String MARKER = "z";

  private final World world;
  private final Map<Integer, NavigableMap<String, List<Value>>> tenants = new HashMap<>();
  private final Map<String, Request> requests = new LinkedHashMap<>();

  /** What a key holds from a moment on. */
  private static final class Value {
    final @Nullable String text;
    final long sinceNanos;

    // Both are 0 until the key's group has written it.
    long ownerEpoch;
    long revision;

    Value(@Nullable String text, long sinceNanos) {
      this.text = text;
      this.sinceNanos = sinceNanos;
    }
  }

  /** A client's transaction, over all its attempts. */
  static final class Request {
    final int tenantId;
    final String name;
    final Txn txn;

    /** Whether the responses so far leave it possible that it takes effect. */
    boolean mayBeApplied;

    private final Map<String, Value> writes = new TreeMap<>();
    private List<String> results = List.of();
    private boolean succeeded;
    private long committedNanos;

    private Request(int tenantId, String name, Txn txn) {
      this.tenantId = tenantId;
      this.name = name;
      this.txn = txn;
    }

    boolean isCommitted() {
      return committedNanos != 0;
    }

    @Override
    public String toString() {
      return "transaction " + name + " of tenant " + tenantId;
    }
  }

  /** Where a scan has read a shard: in the group that had it since an epoch, at a revision. */
  record ShardPosition(long ownerEpoch, long revision) {}

  SerialModel(World world) {
    this.world = world;
  }

  /** Registers a transaction, and gives it a marker in a shard that it touches anyway. */
  Request submit(int tenantId, Txn txn) {
    int shard = txn.shards(Catalog.SHARDS).nextSetBit(0);
    String name =
        Stream.iterate(0, i -> i + 1)
            .map(i -> MARKER + requests.size() + "." + i)
            .filter(key -> SimulatedKeys.placeOf(tenantId, key).shard() == shard)
            .findFirst()
            .orElseThrow();
    Request request =
        new Request(
            tenantId,
            name,
            new Txn(txn.compares(), marked(txn.success(), name), marked(txn.failure(), name)));
    requests.put(name, request);
    return request;
  }

  private static List<TxnStep> marked(List<TxnStep> steps, String name) {
    return Stream.concat(
            steps.stream(), Stream.of(new TxnStep.Get(SimulatedKeys.bytes(name), false)))
        .toList();
  }

  /** A group has committed a single write, a deletion or an expiry. */
  void changed(int tenantId, String key, @Nullable String text, ShardPosition at) {
    Value value = add(tenantId, key, text);
    value.ownerEpoch = at.ownerEpoch();
    value.revision = at.revision();
  }

  private Value add(int tenantId, String key, @Nullable String text) {
    Value value = new Value(text, world.nowNanos());
    keys(tenantId).computeIfAbsent(key, first -> new ArrayList<>()).add(value);
    return value;
  }

  private NavigableMap<String, List<Value>> keys(int tenantId) {
    return tenants.computeIfAbsent(tenantId, first -> new TreeMap<>());
  }

  private NavigableMap<String, Row> rows(int tenantId) {
    NavigableMap<String, Row> rows = new TreeMap<>();
    keys(tenantId)
        .forEach((key, values) -> {
          Value last = values.get(values.size() - 1);
          if (last.text != null) {
            rows.put(key, new Row(key, last.text, last.revision, 0, 0));
          }
        });
    return rows;
  }

  /** Runs the client's whole transaction, when its parts are committed with that branch. */
  Request commit(List<Txn> parts, boolean succeeded) {
    Request request =
        parts.stream()
            .flatMap(Txn::steps)
            .flatMap(step ->
                Stream.ofNullable(
                    step instanceof TxnStep.Get get ? requests.get(text(get.key())) : null))
            .findFirst()
            .orElseThrow();
    world.note("model", "commits", request.name, parts.size());
    world.require(
        !request.isCommitted(),
        Invariant.NOTHING_IS_APPLIED_TWICE,
        () -> request + " is committed again");
    // Leases belong to groups, whose models check them.
    ReferenceTxn whole = new ReferenceTxn(rows(request.tenantId), (key, leaseId) -> true);
    world.require(
        request.txn.compares().stream().allMatch(whole::holds) == succeeded
            && whole.run(request.txn.branch(succeeded)),
        Invariant.STRICTLY_SERIALIZABLE,
        () -> request + " has taken the wrong branch at " + rows(request.tenantId).values());
    request.committedNanos = world.nowNanos();
    request.succeeded = succeeded;
    request.results = whole.results();
    whole
        .writes()
        .forEach(
            (key, write) -> request.writes.put(key, add(request.tenantId, key, write.value())));
    return request;
  }

  /** A group has applied a committed transaction to one of its shards. */
  void applied(
      Request request, Place place, Map<String, ReferenceTxn.Write> ofGroup, ShardPosition at) {
    Map<String, String> wanted = new TreeMap<>();
    Map<String, String> written = new TreeMap<>();
    request.writes.forEach((key, value) -> {
      if (SimulatedKeys.placeOf(request.tenantId, key).equals(place)) {
        wanted.put(key, String.valueOf(value.text));
        value.ownerEpoch = at.ownerEpoch();
        value.revision = at.revision();
      }
    });
    ofGroup.forEach((key, write) -> {
      if (SimulatedKeys.placeOf(request.tenantId, key).equals(place)) {
        written.put(key, String.valueOf(write.value()));
      }
    });
    world.require(
        wanted.equals(written),
        Invariant.STRICTLY_SERIALIZABLE,
        () -> request + " writes " + written + " instead of " + wanted);
  }

  /** Checks the response to a committed transaction. */
  void judge(Request request, Outcome.Committed outcome) {
    List<String> results = outcome.results().stream().map(ReferenceTxn::shown).toList();
    world.require(
        request.isCommitted()
            && request.succeeded == outcome.succeeded()
            && request.results.equals(results),
        Invariant.STRICTLY_SERIALIZABLE,
        () -> request + " returns " + results + " instead of " + request.results);
    List<TxnStep> steps = request.txn.branch(outcome.succeeded());
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof TxnStep.OnKey step && step.adds()) {
        Value value = request.writes.get(text(step.key()));
        long revision = outcome.revisionOf(i);
        world.require(
            value != null && value.revision == revision,
            Invariant.NOTHING_ACKNOWLEDGED_IS_LOST,
            () -> request + " has not written " + text(step.key()) + " at revision " + revision);
      }
    }
  }

  /** Checks that a key had the value of a get at some time since its call. */
  void judgeGet(int tenantId, String key, @Nullable String found, long calledNanos) {
    List<String> possible = new ArrayList<>(List.of("null"));
    for (Value value : keys(tenantId).getOrDefault(key, List.of())) {
      if (value.sinceNanos < calledNanos) {
        possible.clear();
      }
      possible.add(String.valueOf(value.text));
    }
    world.require(
        possible.contains(String.valueOf(found)),
        Invariant.STRICTLY_SERIALIZABLE,
        () ->
            SimulatedKeys.named(tenantId, key)
                + " is read as "
                + found
                + " instead of one of "
                + possible);
  }

  /**
   * Checks that a scan's position has each transaction in all of its shards or in none.
   *
   * @param calledNanos it must have the transactions that wrote keys of its prefix before then
   */
  void judgeScan(
      int tenantId, String prefix, Map<Place, ShardPosition> position, long calledNanos) {
    for (Request request : requests.values()) {
      if (request.tenantId != tenantId) {
        continue;
      }
      List<String> included =
          request.writes.entrySet().stream()
              .filter(write ->
                  includes(
                      position.get(SimulatedKeys.placeOf(tenantId, write.getKey())),
                      write.getValue()))
              .map(Map.Entry::getKey)
              .toList();
      world.require(
          included.isEmpty() || included.size() == request.writes.size(),
          Invariant.NOBODY_SEES_HALF,
          () ->
              position
                  + " has only "
                  + included
                  + " of "
                  + request
                  + ": "
                  + request.writes.keySet());
      world.require(
          !included.isEmpty()
              || request.committedNanos >= calledNanos
              || request.writes.keySet().stream().noneMatch(key -> key.startsWith(prefix)),
          Invariant.STRICTLY_SERIALIZABLE,
          () -> position + " lacks the earlier " + request);
    }
  }

  private static boolean includes(@Nullable ShardPosition at, Value value) {
    return at != null
        && value.revision != 0
        && (at.ownerEpoch() == value.ownerEpoch
            ? at.revision() >= value.revision
            : at.ownerEpoch() > value.ownerEpoch);
  }

  /** Checks the end of a run, given the keys that the groups have for a tenant. */
  void judgeEnd(int tenantId, List<Row> stored) {
    Set<Row> held =
        stored.stream()
            .map(row -> new Row(row.key(), row.value(), row.mod(), 0, 0))
            .collect(Collectors.toSet());
    Collection<Row> wanted = rows(tenantId).values();
    world.require(
        held.equals(Set.copyOf(wanted)),
        Invariant.TRANSACTIONS_ARE_ATOMIC,
        () -> "tenant " + tenantId + " has " + stored + " instead of " + wanted);
    for (Request request : requests.values()) {
      world.require(
          request.mayBeApplied || !request.isCommitted(),
          Invariant.OUTCOME_UNKNOWN_IS_HONEST,
          () -> request + " was rejected, and is committed");
    }
  }
}
