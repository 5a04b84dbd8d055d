package io.quorate.system.bench.age;

import static io.quorate.system.bench.age.AgeLoad.expect;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Batch;
import io.quorate.client.BatchResult;
import io.quorate.client.BulkWrite;
import io.quorate.client.KeyValue;
import io.quorate.client.Lock;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.client.Transaction;
import io.quorate.proto.op.Condition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** A tenant, through the Java client, which retries requests and renews its token. */
record AgedQuorate(QuorateClient client) implements AgedStore {
  private static final int BATCH = 1_000;
  private static final byte[] BYTES = VALUE.getBytes(UTF_8);
  private static final Duration TTL = Duration.ofSeconds(1);
  private static final PutOptions EXPIRING = PutOptions.DEFAULT.endsAfter(TTL);

  @Override
  public void create(List<String> keys) {
    send(keys, (batch, key) -> batch.put(key, BYTES, Condition.ABSENT));
  }

  @Override
  public void delete(List<String> keys) {
    send(keys, Batch::delete);
  }

  @Override
  public void createExpiring(List<String> keys) throws InterruptedException {
    send(keys, (batch, key) -> batch.put(key, BYTES, EXPIRING));
    Thread.sleep(TTL.toMillis());
  }

  void put(List<String> keys) {
    send(keys, (batch, key) -> batch.put(key, BYTES));
  }

  private void send(List<String> keys, BiConsumer<Batch, byte[]> operation) {
    for (int from = 0; from < keys.size(); from += BATCH) {
      Batch batch = new Batch();
      keys.subList(from, Math.min(keys.size(), from + BATCH))
          .forEach(key -> operation.accept(batch, key.getBytes(UTF_8)));
      List<BatchResult> results = client.kv().batch(batch);
      expect("results", results.size(), batch.size());
      expect(
          "failure", results.stream().filter(result -> !result.ok()).findFirst(), Optional.empty());
    }
  }

  /** Writes many numbered keys in bulk. */
  void fill(String prefix, int count) {
    int step = 10_000;
    for (int from = 0; from < count; from += step) {
      BulkWrite write = new BulkWrite();
      AgeLoad.keys(prefix, from, Math.min(step, count - from))
          .forEach(key -> write.put(key.getBytes(UTF_8), BYTES));
      expect("written keys", client.kv().bulk(write).written(), write.size());
    }
  }

  @Override
  public Optional<String> firstKey(String prefix) {
    return client.kv().scan(ScanRequest.prefix(prefix.getBytes(UTF_8)).withLimit(1)).stream()
        .findFirst()
        .map(KeyValue::keyText);
  }

  @Override
  public long count(String prefix) {
    return client.kv().scan(ScanRequest.prefix(prefix.getBytes(UTF_8)).withKeysOnly(true)).stream()
        .count();
  }

  @Override
  public long lockOnce(String name) {
    try (Lock lock = client.locks().tryLock(name, Duration.ofMinutes(1)).orElseThrow()) {
      return lock.fencingToken();
    }
  }

  @Override
  public void putAtomically(List<String> keys) {
    var puts = Transaction.when().then();
    for (String key : keys) {
      puts = puts.put(key, BYTES);
    }
    expect("success of a transaction", client.kv().commit(puts.build()).succeeded(), true);
  }
}
