package io.quorate.storage.data.apply.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.op.StepResult;
import io.quorate.storage.data.apply.state.DeletedValues;
import io.quorate.storage.data.apply.state.RequestRow;
import io.quorate.storage.data.apply.state.RequestRow.AppliedRequest;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.UsageCounts;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DeduplicationTableTest {
  private static final Outcome ANSWER = new Outcome.Written(7, 7, 1);
  private static final int TEN = 10 * AppliedRequest.of(new RequestId(1, 1), 1, ANSWER).bytes();

  private MvccStore store;
  private KeyWriter writer;
  private DeduplicationTable requests;
  private long index;
  private boolean keepsIds;

  @BeforeEach
  void open() {
    store = new InMemoryStores().create(Path.of("store"));
    writer = new KeyWriter(store, new UsageCounts(), new DeletedValues(), key -> {});
    requests = new DeduplicationTable(store, writer, TEN);
  }

  private static RequestId id(int tenantId, int number) {
    return new RequestId(tenantId, number);
  }

  /** One entry that brings this request. */
  private void add(int tenantId, int number, long stampMs) {
    requests.add(tenantId, id(tenantId, number), number, ANSWER);
    write(stampMs);
  }

  private void write(long stampMs) {
    index++;
    requests.write(index, stampMs, keepsIds, index);
    store.publish(new Position(index, 1, index, 0, stampMs, 0, writer.checksum()));
  }

  private boolean isKnown(int tenantId, int number) {
    AppliedRequest found = requests.find(tenantId, id(tenantId, number));
    if (found != null) {
      assertThat(found.outcome()).isEqualTo(ANSWER);
      assertThat(found.fingerprint()).isEqualTo(number);
    }
    return found != null;
  }

  /** As another replica that starts from the same state. */
  private void reload() {
    writer = new KeyWriter(store, new UsageCounts(), new DeletedValues(), key -> {});
    requests = new DeduplicationTable(store, writer, 1_000 * TEN);
  }

  @Test
  void aForgottenOutcomeIsUnknownAfterAReloadToo() {
    add(1, 1, 0);
    add(1, 2, 0);
    requests.forgetOutcomesAfter(1, index + 1);
    write(0);
    reload();

    assertThat(isKnown(1, 1)).isTrue();
    assertThat(requests.find(1, id(1, 2)))
        .extracting(AppliedRequest::outcome)
        .isEqualTo(new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN));
  }

  @Test
  void anAnswerIsKnownInItsEntryAfterItAndAfterAReload() {
    requests.add(1, id(1, 1), 1, ANSWER);
    assertThat(isKnown(1, 1)).isTrue();
    write(0);
    assertThat(isKnown(1, 1)).isTrue();
    reload();
    assertThat(isKnown(1, 1)).isTrue();
    assertThat(isKnown(1, 2)).isFalse();
  }

  @Test
  void requestsAreFoundWhenTheirLogIndexesShareTheLow32Bits() {
    add(1, 1, 0);
    index += (1L << 32) - 1;
    add(1, 2, 0);
    index += 1L << 31;
    add(1, 3, 0);
    assertThat(List.of(isKnown(1, 1), isKnown(1, 2), isKnown(1, 3))).containsOnly(true);
  }

  /** The checksum is that of the release that kept all rows on the heap. */
  @Test
  @SlowTest
  @Tag(Suite.BASE)
  void expiryAndEvictionAreTheSameAsInEarlierReleases() {
    requests = new DeduplicationTable(store, writer, 150 * TEN);
    java.util.Random random = new java.util.Random(1);
    long checksums = 0;
    for (int entry = 1, number = 0; entry <= 4_000; entry++) {
      int most = entry / 1_000 % 2 == 0 ? 2 : 12;
      for (int left = 1 + random.nextInt(most); left > 0; left--) {
        int tenantId = 1 + random.nextInt(1 + random.nextInt(5));
        requests.add(tenantId, id(tenantId, ++number), number, ANSWER);
      }
      write(entry * 900L);
      if (entry % 700 == 0) {
        requests.removeTenant(1 + random.nextInt(5), 200, ++index);
      } else if (entry % 900 == 0) {
        requests.forgetOutcomesAfter(index - 50, ++index);
      } else if (entry % 333 == 0) {
        requests = new DeduplicationTable(store, writer, 150 * TEN);
      }
      checksums = 31 * checksums + writer.checksum();
    }
    assertThat(checksums).isEqualTo(4070649814196004007L);
  }

  /** Runs random entries, and returns a hash of the state after each. */
  private long runWithLargeResponses(int reloadEvery) {
    open();
    index = 0;
    keepsIds = true;
    java.util.Random random = new java.util.Random(2);
    Outcome large =
        new Outcome.Committed(
            true, 1, List.of(new StepResult.Got(new Entry(new byte[1], new byte[300], 1, 1, 1))));
    long checksums = 0;
    for (int entry = 1, number = 0; entry <= 6_000; entry++) {
      int rarity = entry / 1_500 % 2 == 0 ? 3 : 400;
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        int tenantId = 1 + random.nextInt(2);
        Outcome outcome = random.nextInt(rarity) == 0 ? large : ANSWER;
        requests.add(tenantId, id(tenantId, ++number), number, outcome);
      }
      write(entry * 400L);
      if (entry % 2_900 == 0) {
        requests.removeTenant(1, 200, ++index);
      } else if (entry % 1_100 == 0) {
        requests.forgetOutcomesAfter(index - 2, ++index);
      } else if (entry % reloadEvery == 0) {
        requests = new DeduplicationTable(store, writer, TEN);
      }
      checksums = 31 * checksums + writer.checksum();
    }
    return checksums;
  }

  /** A change of this checksum would make replicas of different releases diverge. */
  @Test
  @SlowTest
  @Tag(Suite.BASE)
  void responsesAreDroppedAlikeWithAndWithoutReloads() {
    assertThat(runWithLargeResponses(97))
        .isEqualTo(runWithLargeResponses(Integer.MAX_VALUE))
        .isEqualTo(-1349707305534804310L);
  }

  @Test
  void aRowOfVersion2HasTheseBytes() {
    RequestRow row =
        new RequestRow(
            new RequestRow.Key(7, 41, 1),
            1_000,
            RequestRow.NO_STEADY_TIME,
            List.of(AppliedRequest.of(new RequestId(4, 5), 6, ANSWER)));
    assertThat(HexFormat.of().formatHex(row.value()))
        .isEqualTo(
            "02 00000000000003e8 01 0000000000000004 0000000000000005 0000000000000006 0400070701"
                .replace(" ", ""));
    assertThat(RequestRow.read(row.key().storeKey(), row.value()))
        .usingRecursiveComparison()
        .isEqualTo(row);
  }

  @Test
  void anotherTenantKnowsNothingOfIt() {
    add(1, 1, 0);
    assertThat(requests.find(2, id(1, 1))).isNull();
  }

  @Test
  void itIsForgottenByTheTimeOfTheLog() {
    requests = new DeduplicationTable(store, writer, 1_000 * TEN);
    int seconds = (int) (Limits.DEDUPLICATION_RETENTION_MS / 1_000);
    for (int i = 0; i < seconds; i++) {
      add(1, i, i * 1_000L);
    }
    assertThat(isKnown(1, 0)).isTrue();
    reload();
    add(1, seconds, seconds * 1_000L);
    assertThat(isKnown(1, 0)).isFalse();
    assertThat(isKnown(1, 1)).isTrue();
    add(1, seconds + 1, seconds * 1_000L + 999);
    assertThat(isKnown(1, 1)).isTrue();
    add(1, seconds + 2, seconds * 1_000L + 1_000);
    assertThat(isKnown(1, 1)).isFalse();
  }

  @Test
  void aClockThatJumpsForgetsNothing() {
    add(1, 1, 1_000);
    add(1, 2, 1_000 + 3_600_000);
    reload();
    add(1, 3, 1_000 + 24 * 3_600_000);
    assertThat(isKnown(1, 1)).isTrue();
    assertThat(isKnown(1, 2)).isTrue();
  }

  @Test
  void whoHasMostLosesFirst() {
    add(2, 1, 0);
    for (int i = 1; i <= 30; i++) {
      add(1, i, i);
    }
    assertThat(requests.count()).isEqualTo(10);
    assertThat(isKnown(2, 1)).isTrue();
    assertThat(isKnown(1, 21)).isFalse();
    assertThat(isKnown(1, 22)).isTrue();
    reload();
    assertThat(isKnown(2, 1)).isTrue();
    assertThat(isKnown(1, 21)).isFalse();
    assertThat(isKnown(1, 22)).isTrue();
  }

  @Test
  void aReplicaThatWasReloadedForgetsTheSame() {
    for (int i = 1; i <= 40; i++) {
      add(1 + i % 3, i, i * 20_000L);
    }
    long before = writer.checksum();
    DeduplicationTable live = requests;
    KeyWriter liveWriter = writer;
    reload();
    assertThat(requests.count()).isEqualTo(live.count());
    assertThat(writer.checksum()).isEqualTo(before);
    for (int i = 1; i <= 40; i++) {
      int tenantId = 1 + i % 3;
      assertThat(isKnown(tenantId, i))
          .as("request %d", i)
          .isEqualTo(live.find(tenantId, id(tenantId, i)) != null);
    }
    assertThat(liveWriter.checksum()).isEqualTo(before);
  }

  @Test
  void aRowHasTheseBytes() {
    RequestRow row =
        new RequestRow(
            new RequestRow.Key(7, 41, 1),
            1_000,
            300,
            List.of(
                AppliedRequest.of(new RequestId(-2, 3), -5, ANSWER),
                AppliedRequest.of(new RequestId(4, 5), 6, new Outcome.ConditionFailed(300))));
    assertThat(HexFormat.of().formatHex(row.key().storeKey()))
        .isEqualTo("000000000002" + "00000007" + "0000000000000029" + "00000001");
    assertThat(HexFormat.of().formatHex(row.value()))
        .isEqualTo(
            "01"
                + "00000000000003e8"
                + "000000000000012c"
                + "02"
                + "fffffffffffffffe"
                + "0000000000000003"
                + "fffffffffffffffb"
                + "0400070701"
                + "0000000000000004"
                + "0000000000000005"
                + "0000000000000006"
                + "0302ac02");
    assertThat(RequestRow.read(row.key().storeKey(), row.value()))
        .usingRecursiveComparison()
        .isEqualTo(row);
  }

  @Test
  void largeAnswersAreSplitOverRows() {
    String key = "k".repeat(1_000);
    List<StepResult> results =
        List.of(
            new StepResult.Got(
                new Entry(
                    key.getBytes(java.nio.charset.StandardCharsets.UTF_8),
                    new byte[Limits.MAX_IDEMPOTENT_READ_BYTES - 1_000],
                    1,
                    1,
                    1)));
    for (int i = 0; i < 10; i++) {
      requests.add(1, id(1, i), i, new Outcome.Committed(true, 1, results));
    }
    write(0);
    for (int i = 0; i < 10; i++) {
      AppliedRequest found = requests.find(1, id(1, i));
      assertThat(found).isNotNull();
      assertThat(found.fingerprint()).isEqualTo(i);
    }
    byte[] start = StoreKeys.of(StoreKeys.OWN_TENANT, StoreKeys.REQUESTS, new byte[0]);
    byte[] end = StoreKeys.endOf(StoreKeys.OWN_TENANT, StoreKeys.REQUESTS, new byte[0]);
    assertThat(store.latest(start, end, 100)).hasSize(4);

    add(1, 11, 0);
    assertThat(store.latest(start, end, 100)).as("but for what was too much").hasSize(1);
    assertThat(isKnown(1, 11)).isTrue();
    assertThat(requests.find(1, id(1, 9))).isNull();
  }

  private AtomicInteger reloadAndCountCalls() {
    AtomicInteger calls = new AtomicInteger();
    InvocationHandler counting =
        (proxy, method, arguments) -> {
          calls.incrementAndGet();
          return method.invoke(store, arguments);
        };
    Class<?>[] types = {MvccStore.class};
    MvccStore counted =
        (MvccStore) Proxy.newProxyInstance(types[0].getClassLoader(), types, counting);
    requests = new DeduplicationTable(counted, writer, 1_000 * TEN);
    calls.set(0);
    return calls;
  }

  @Test
  void anErasureSkipsTheRowsWithoutReads() {
    keepsIds = true;
    Outcome read =
        new Outcome.Committed(
            true, 1, List.of(new StepResult.Got(new Entry(new byte[1], new byte[1], 1, 1, 1))));
    for (int number = 0; number < 3_000; number++) {
      requests.add(1, id(1, number), number, number % 1_000 == 500 ? read : ANSWER);
      write(number);
    }
    AtomicInteger calls = reloadAndCountCalls();

    assertThat(requests.eraseReads(++index).forget(1, 2_000)).isTrue();

    assertThat(calls).hasValue(3);
    write(3_000);
    Outcome unknown = new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(requests.outcomeOf(1, id(1, 500), 500)).isEqualTo(unknown);
    assertThat(requests.outcomeOf(1, id(1, 1_500), 1_500)).isEqualTo(unknown);
    assertThat(requests.outcomeOf(1, id(1, 2_500), 2_500)).isInstanceOf(Outcome.Committed.class);
  }

  private static AppliedRequest imported(long expiresAtMs) {
    byte[] outcome = AppliedRequest.of(id(4, 5), 6, ANSWER).encodedOutcome();
    return new AppliedRequest(id(4, 5), 6, outcome, expiresAtMs);
  }

  @Test
  void aRowOfVersion3HasTheseBytes() {
    RequestRow.Key key = new RequestRow.Key(7, 41, 1);
    RequestRow row = new RequestRow(key, 1, RequestRow.NO_STEADY_TIME, List.of(imported(300)));
    assertThat(HexFormat.of().formatHex(row.value()))
        .isEqualTo(
            "03 0000000000000001 01 0000000000000004 0000000000000005 0000000000000006 0400070701 ac02"
                .replace(" ", ""));
    assertThat(RequestRow.read(key.storeKey(), row.value()))
        .usingRecursiveComparison()
        .isEqualTo(row);
    assertThat(row.withoutOutcomes(any -> true).requests().get(0).expiresAtMs()).isEqualTo(300);
    assertThat(new RequestRow(key, 1, 2, List.of(imported(300))).value())
        .isEqualTo(new RequestRow(key, 1, 2, List.of(imported(0))).value());
  }

  @Test
  void anIdThatWasUsedAgainAfterTenMinutesIsImportedAgain() {
    keepsIds = true;
    requests.addImported(4, List.of(imported(300)), 0);
    write(0);
    requests.addImported(4, List.of(imported(301)), 299);
    assertThat(requests.hasChanges()).isFalse();

    requests.addImported(4, List.of(imported(600_000)), 300);

    assertThat(requests.hasChanges()).isTrue();
  }

  private static List<AppliedRequest> page(int size) {
    return IntStream.range(0, size).mapToObj(i -> AppliedRequest.of(id(1, i), i, ANSWER)).toList();
  }

  @Test
  void aPageOfAMoveAddsTheMissingRequestsAndReadsEachRowOnce() {
    reload();
    add(1, 0, 0);
    requests.addImported(1, page(1_000), 0);
    write(0);
    AtomicInteger calls = reloadAndCountCalls();

    requests.addImported(1, page(1_001), 0);

    assertThat(calls).hasValueBetween(1, 4);
    write(0);
    assertThat(requests.count()).isEqualTo(1_001);
    assertThat(isKnown(1, 1_000)).isTrue();
  }
}
