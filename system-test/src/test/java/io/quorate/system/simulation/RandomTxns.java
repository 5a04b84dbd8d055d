package io.quorate.system.simulation;

import static io.quorate.system.simulation.SimulatedKeys.bytes;

import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.RangeDigest;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds a client's transactions. They write accounts, items and the keys of {@link ExpiryCalls},
 * which are not part of the history, because its checkers know only single keys.
 */
record RandomTxns(SimulatedClient client) {
  static final String ACCOUNTS = "m";
  static final String ITEMS = "p";
  private static final int KEYS = 6;

  /** Whether only runs with transactions have a key. */
  static boolean isOwn(String key) {
    return key.startsWith(ACCOUNTS) || key.startsWith(ITEMS);
  }

  private World world() {
    return client.world();
  }

  String key(String prefix) {
    return prefix + world().below(KEYS);
  }

  private List<byte[]> keys(String prefix, int count) {
    return Stream.generate(() -> key(prefix))
        .distinct()
        .limit(count)
        .map(SimulatedKeys::bytes)
        .toList();
  }

  private static byte[] end(String prefix) {
    return bytes(prefix + "~");
  }

  /** Moves an amount to one or two accounts, unless that overdraws the source by too much. */
  Txn transfer() {
    List<byte[]> accounts = keys(ACCOUNTS, 2 + world().below(2));
    long amount = world().between(1, 9);
    List<TxnStep> steps = new ArrayList<>();
    steps.add(new TxnStep.Increment(accounts.get(0), -amount * (accounts.size() - 1)));
    accounts.stream().skip(1).forEach(account -> steps.add(new TxnStep.Increment(account, amount)));
    return new Txn(
        List.of(
            new Compare.OfCounter(accounts.get(0), Compare.Relation.GREATER_OR_EQUAL, amount - 10)),
        steps,
        List.of(new TxnStep.Get(accounts.get(0), false)));
  }

  /** Reads some keys, which may be in one shard. */
  Txn gets() {
    String prefix = List.of(ACCOUNTS, ITEMS, "a").get(world().below(3));
    return unconditional(
        keys(prefix, 1 + world().below(3)).stream()
            .<TxnStep>map(key -> new TxnStep.Get(key, false))
            .toList());
  }

  /** Reads the first or last rows of a range. */
  Txn rangeRead() {
    String prefix = List.of(ACCOUNTS, ITEMS, ExpiryCalls.PREFIX, "b").get(world().below(4));
    return unconditional(List.of(range(prefix, 1 + world().below(KEYS))));
  }

  Txn readOfAll(String prefix) {
    return unconditional(List.of(range(prefix, KEYS)));
  }

  private TxnStep range(String prefix, int limit) {
    return new TxnStep.Range(
        RangeQuery.of(bytes(prefix), end(prefix), limit, false, world().chance(500)));
  }

  /** Writes an item if the items, or one of them, are as they were read. */
  Txn guardedPut(StepResult.Rows items) {
    List<byte[]> keys = keys(ITEMS, 2);
    long modRevision =
        items.entries().stream()
            .filter(entry -> Arrays.equals(entry.key(), keys.get(1)))
            .mapToLong(Entry::modRevision)
            .sum();
    Compare guard =
        switch (world().below(4)) {
          case 0 ->
              new Compare.OfNumber(
                  keys.get(1), Compare.Field.MOD_REVISION, Compare.Relation.EQUAL, modRevision);
          case 1 -> ofItems(Compare.Sum.DIGEST, RangeDigest.of(items.entries()));
          default -> ofItems(Compare.Sum.COUNT, items.count());
        };
    return new Txn(List.of(guard), List.of(put(keys.get(0), Lifetime.FOREVER)), List.of());
  }

  private static Compare ofItems(Compare.Sum sum, long number) {
    return new Compare.OfKeys(bytes(ITEMS), end(ITEMS), sum, Compare.Relation.EQUAL, number);
  }

  /** Deletes all items, or replaces one by another. */
  Txn deletion() {
    List<byte[]> keys = keys(ITEMS, 2);
    return unconditional(
        world().chance(500)
            ? List.of(range(ITEMS, 2), new TxnStep.DeleteRange(bytes(ITEMS), end(ITEMS)))
            : List.of(new TxnStep.Delete(keys.get(0)), put(keys.get(1), Lifetime.FOREVER)));
  }

  /** Writes keys with TTLs or leases, if not too many of them exist. */
  Txn expiringPuts() {
    ExpiryCalls expiry = new ExpiryCalls(client);
    List<TxnStep> puts =
        keys(ExpiryCalls.PREFIX, 2).stream()
            .map(key ->
                put(
                    key,
                    world().chance(600)
                        ? Lifetime.ofTtl(1_000)
                        : expiry.lifetime(ReferenceState.text(key))))
            .toList();
    Compare few =
        new Compare.OfKeys(
            bytes(ExpiryCalls.PREFIX),
            end(ExpiryCalls.PREFIX),
            Compare.Sum.COUNT,
            Compare.Relation.LESS,
            3);
    return new Txn(world().chance(600) ? List.of(few) : List.of(), puts, List.of());
  }

  /** Sets or removes the TTLs of the keys that were read, or of any key, which may be absent. */
  Txn ttlChanges(StepResult.Rows read) {
    Stream<byte[]> keys =
        read.entries().isEmpty() || world().chance(200)
            ? keys(ExpiryCalls.PREFIX, 2).stream()
            : read.entries().stream().map(Entry::key).limit(1L + world().below(3));
    return unconditional(
        keys.<TxnStep>map(key ->
                new TxnStep.Expire(key, world().chance(300) ? 0 : world().between(1_000, 3_000)))
            .toList());
  }

  Txn leasedPuts(long leaseId) {
    return unconditional(
        keys(ExpiryCalls.PREFIX, 2).stream()
            .map(key -> put(key, Lifetime.ofLease(leaseId)))
            .toList());
  }

  private TxnStep put(byte[] key, Lifetime lifetime) {
    return new TxnStep.Put(key, bytes(client.value()), lifetime);
  }

  private static Txn unconditional(List<TxnStep> steps) {
    return new Txn(List.of(), steps, List.of());
  }
}
