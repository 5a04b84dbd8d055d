package io.quorate.cli.bulk;

import io.quorate.client.BulkAdvice;
import io.quorate.proto.key.Shards;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/**
 * Consecutive records of an import, which are sorted by shard and key and then cut into requests. A
 * request therefore covers few shards, and the cluster writes it in large sorted blocks.
 *
 * <p>A window is as large as the input before it, up to a limit, so that an import starts writing
 * at once. Its size does not depend on timing: a resumed import forms the same requests again. Not
 * thread-safe.
 */
final class ImportWindow {
  private static final int FIRST_RECORDS = 1_000;
  private static final int LEAST_REQUESTS = 32;

  /** The heap that a record takes in addition to its key and value. */
  private static final int RECORD_OVERHEAD_BYTES = 96;

  /** Two windows are in memory: one is read while the other is written. */
  private static final long MAX_HEAP_BYTES =
      Math.min(40 << 20, Runtime.getRuntime().maxMemory() / 6);

  private static final Comparator<NumberedRecord> BY_KEY =
      (one, other) -> Arrays.compareUnsigned(one.key(), other.key());

  private final BulkAdvice advice;
  private final int connections;
  private final long maxRecords;
  private final long maxBytes;
  private final List<List<NumberedRecord>> shards = new ArrayList<>();

  /** The shards whose keys did not arrive in strictly ascending order, as those of an export do. */
  private final BitSet unsorted = new BitSet();

  private int size;
  private long bytes;

  /** Creates an empty window that begins at {@code start}. */
  ImportWindow(InputPosition start, BulkAdvice advice, int connections) {
    this.advice = advice;
    this.connections = connections;
    long requests = Math.max(LEAST_REQUESTS, 4 * connections);
    maxRecords = Math.min(requests * advice.records(), Math.max(FIRST_RECORDS, start.lines()));
    maxBytes = Math.min(requests * advice.bytes(), Math.max(advice.bytes(), start.bytes()));
    for (int shard = 0; shard < advice.shards(); shard++) {
      shards.add(new ArrayList<>(0));
    }
  }

  void add(NumberedRecord record) {
    int shard = Shards.shardOf(record.key(), shards.size());
    List<NumberedRecord> records = shards.get(shard);
    if (!records.isEmpty() && BY_KEY.compare(records.get(records.size() - 1), record) >= 0) {
      unsorted.set(shard);
    }
    records.add(record);
    size++;
    bytes += record.bytes();
  }

  /** The number of records. */
  int size() {
    return size;
  }

  boolean isFull() {
    return size >= maxRecords
        || bytes >= maxBytes
        || bytes + (long) size * RECORD_OVERHEAD_BYTES >= MAX_HEAP_BYTES;
  }

  /**
   * Returns the requests in rounds. The first record of each key is in the first round, its second
   * record in the second round, and so on. A round must be written before the next one is sent.
   */
  List<List<ImportRequest>> rounds() {
    List<NumberedRecord> first = new ArrayList<>(size);
    List<List<NumberedRecord>> rounds = new ArrayList<>(List.of(first));
    for (int shard = 0; shard < shards.size(); shard++) {
      if (unsorted.get(shard)) {
        sortInto(rounds, shards.get(shard));
      } else {
        first.addAll(shards.get(shard));
      }
    }
    return rounds.stream().map(round -> interleaved(requests(round))).toList();
  }

  private static void sortInto(List<List<NumberedRecord>> rounds, List<NumberedRecord> records) {
    // The sort is stable, so the records of one key stay in file order.
    records.sort(BY_KEY);
    byte[] previous = {};
    int round = 0;
    for (NumberedRecord record : records) {
      round = Arrays.equals(previous, record.key()) ? round + 1 : 0;
      if (round == rounds.size()) {
        rounds.add(new ArrayList<>());
      }
      rounds.get(round).add(record);
      previous = record.key();
    }
  }

  private List<ImportRequest> requests(List<NumberedRecord> records) {
    List<ImportRequest> requests = new ArrayList<>(1);
    int from = 0;
    int filled = 0;
    for (int i = 0; i < records.size(); i++) {
      int more = records.get(i).bytes();
      if (i > from && (i - from == advice.records() || filled + more > advice.bytes())) {
        requests.add(new ImportRequest(records.subList(from, i), filled));
        from = i;
        filled = 0;
      }
      filled += more;
    }
    requests.add(new ImportRequest(records.subList(from, records.size()), filled));
    return requests;
  }

  /** Neighbouring shards tend to share a group, so concurrent requests are taken from far apart. */
  private List<ImportRequest> interleaved(List<ImportRequest> requests) {
    int stride = (requests.size() + connections - 1) / connections;
    List<ImportRequest> order = new ArrayList<>(requests.size());
    for (int first = 0; first < stride; first++) {
      for (int i = first; i < requests.size(); i += stride) {
        order.add(requests.get(i));
      }
    }
    return order;
  }
}
