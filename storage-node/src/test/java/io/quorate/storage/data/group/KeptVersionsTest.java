package io.quorate.storage.data.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.key.KeptNames;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.LostVersions;
import io.quorate.proto.op.Modification;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.OperationCodec;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.SortedBlock;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.op.VersionRules;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.apply.state.KeptRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.Version;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a group records about changes, and which versions it keeps beyond the history. */
class KeptVersionsTest {
  private static final int TENANT = 7;

  @TempDir Path directory;
  private MachineFixture group;
  private VersionRules rules = rules("config/", 3);

  @BeforeEach
  void assign() {
    group = new MachineFixture(directory);
    group.wallMs = 1_700_000_000_000L;
    group.apply(new Command.AssignShards(TENANT, 0, 0, 1, true));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static VersionRules rules(String prefix, int versions) {
    return new VersionRules(List.of(new VersionRules.Rule(bytes(prefix), versions)));
  }

  /** Applies a write as the bytes that a replica gets. */
  private void write(WriteContext context, Operation operation) {
    group.wallMs++;
    group.apply(Command.Data.read(new ByteReader(OperationCodec.encode(context, operation))));
  }

  private void as(String user, Operation operation) {
    write(WriteContext.change(new Author(user, "", 0), rules).narrowedTo(operation), operation);
  }

  private static Operation put(String key, String value) {
    return new Operation.Put(TENANT, 0, 1, Condition.ALWAYS, bytes(key), bytes(value));
  }

  private static Operation delete(String key) {
    return new Operation.Delete(TENANT, 0, 1, Condition.ALWAYS, bytes(key));
  }

  private static Operation block(String key, String value) {
    return new Operation.Ingest(
        TENANT,
        0,
        1,
        Operation.Ingest.Mode.OVERWRITE,
        new SortedBlock.Builder(0).add(bytes(key), bytes(value), 0).build());
  }

  private static List<String> shown(ReadResult page) {
    return ((ReadResult.VersionPage) page)
        .versions().stream()
            .map(version -> {
              Entry entry = version.entry();
              Author author = entry.modified() == null ? null : entry.modified().author();
              return (version.isDeletion() ? "deleted" : new String(entry.value(), UTF_8))
                  + (author == null ? "" : " by " + (author.isExpiry() ? "expiry" : author.user()))
                  + (entry.end().expiresInMs() == 0 ? ", ended" : "");
            })
            .toList();
  }

  private List<String> kept(String key) {
    try (StateView view = group.machine().view()) {
      return shown(
          KeptVersionReader.page(
              view,
              new ReadOperation.KeptVersions(TENANT, 0, 1, Long.MAX_VALUE, 0, 100, bytes(key))));
    }
  }

  private List<String> recent(String key) {
    try (StateView view = group.machine().view()) {
      GroupClock clock = new GroupClock(0, () -> group.wallMs, () -> 0);
      ReadOperation.Versions read = new ReadOperation.Versions(TENANT, 0, 1, 0, 100, bytes(key));
      return shown(
          new VersionReader(view, read, view.compactRevision(TENANT), clock)
              .page(view.position().revision(), 1_000));
    }
  }

  @Test
  void eachKindOfWriteHasItsAuthor() {
    write(WriteContext.NONE, put("k", "released"));
    as("ada", put("k", "put"));
    as("bob", delete("k"));
    as("cy", block("k", "block"));
    as("di", new Operation.DeleteRange(TENANT, 0, 1, bytes("k"), bytes("l"), 10));
    as(
        "ed",
        new Operation.Transact(
            TENANT,
            0,
            1,
            new Txn(
                List.of(),
                List.of(new TxnStep.Put(bytes("k"), bytes("txn"), Lifetime.ofTtl(1_000))),
                List.of())));
    group.stampMs += 2_000;
    group.apply(new Command.Expire(Long.MAX_VALUE, 10, true, List.of()));

    assertThat(recent("k"))
        .containsExactly(
            "deleted by expiry",
            "txn by ed, ended",
            "deleted by di",
            "block by cy",
            "deleted by bob",
            "put by ada",
            "released");
    assertThat(kept("k")).isEmpty();
  }

  @Test
  void theLastVersionsOutlastTheHistoryAndASnapshot() {
    for (String user : List.of("a", "b", "c", "d")) {
      as(user, put("config/x", user.toUpperCase(Locale.ROOT)));
    }
    as("e", block("config/x", "E"));
    group.apply(new Command.Compact(Long.MAX_VALUE));
    Path snapshot = group.saveSnapshot("s");
    group.restartEmpty();
    assertThat(group.machine().loadSnapshot(snapshot)).isTrue();

    assertThat(recent("config/x")).containsExactly("E by e");
    assertThat(kept("config/x")).containsExactly("D by d", "C by c");
    assertThat(group.machine().position().keys()).isEqualTo(1);
  }

  @Test
  void aDeletedKeyKeepsItsVersionsAndDeletionsDoNotCount() {
    as("a", put("config/x", "1"));
    as("a", put("config/x", "2"));
    as("b", delete("config/x"));
    as("a", put("config/x", "3"));
    as("c", delete("config/x"));
    assertThat(kept("config/x"))
        .containsExactly("deleted by c", "3 by a", "deleted by b", "2 by a", "1 by a");

    as("a", put("config/x", "4"));
    as("a", put("config/x", "5"));
    assertThat(kept("config/x")).containsExactly("4 by a", "deleted by c", "3 by a");
  }

  @Test
  void keptVersionsCountAsBytesUntilTheyArePurged() {
    as("a", put("config/x", "a secret"));
    as("a", put("config/x\0", "another key"));
    as("a", delete("config/x"));
    as("a", delete("config/x\0"));
    Usage both = group.machine().usage(TENANT);
    assertThat(both.keys()).isZero();
    assertThat(both.keptBytes()).isEqualTo(both.bytes());

    purge(KeptNames.ofKey(bytes("config/x")));
    assertThat(kept("config/x")).isEmpty();
    assertThat(kept("config/x\0")).containsExactly("deleted by a", "another key by a");
    assertThat(group.machine().usageByTenant().get(TENANT).bytes()).isBetween(1L, both.bytes() - 8);

    purge(KeptNames.ofPrefix(bytes("config/")));
    assertThat(group.machine().usage(TENANT)).isEqualTo(Usage.NONE);
  }

  private void purge(byte[] names) {
    write(
        WriteContext.KEPT,
        new Operation.DeleteRange(TENANT, 0, 1, names, KeyPrefix.end(names), 1_000));
  }

  @Test
  void aLowerNumberAppliesAtTheNextWriteAndNoRuleDeletesNothing() {
    for (String value : List.of("1", "2", "3")) {
      as("a", put("config/x", value));
    }
    rules = VersionRules.NONE;
    as("a", put("config/x", "4"));
    assertThat(kept("config/x")).containsExactly("2 by a", "1 by a");

    rules = rules("", 2);
    as("a", put("config/x", "5"));
    assertThat(kept("config/x")).containsExactly("4 by a");
  }

  @Test
  void theLongestPrefixDecidesAndVersionsThatExpireAreNotKept() {
    rules =
        new VersionRules(
            List.of(new VersionRules.Rule(bytes(""), 3), new VersionRules.Rule(bytes("tmp/"), 0)));
    as("a", put("tmp/x", "1"));
    as("a", put("tmp/x", "2"));
    as(
        "a",
        new Operation.Put(
            TENANT, 0, 1, Condition.ALWAYS, bytes("session"), bytes("1"), Lifetime.ofTtl(60_000)));
    as("a", delete("session"));

    assertThat(kept("tmp/x")).isEmpty();
    assertThat(kept("session")).isEmpty();
  }

  @Test
  void theLargestKeptVersionCanBeRestoredAndPurged() {
    byte[] key = new byte[Limits.MAX_KEY_BYTES];
    byte[] name = new KeptRow(key, 1, 1L << 53, 1L << 53, 1L << 53, false, true).name();
    Modification modified =
        new Modification(5, new Author("ü".repeat(Limits.MAX_USERNAME_LENGTH), "", 0));
    SortedBlock block =
        new SortedBlock.Builder(0, true)
            .add(name, new byte[Limits.MAX_VALUE_BYTES], 0, modified)
            .build();

    write(
        WriteContext.KEPT,
        new Operation.Ingest(TENANT, 0, 1, Operation.Ingest.Mode.IF_ABSENT, block));
    assertThat(kept(new String(key, UTF_8))).singleElement().asString().endsWith("ü");

    write(
        WriteContext.KEPT, new Operation.DeleteRange(TENANT, 0, 1, name, Keys.successor(name), 1));
    assertThat(kept(new String(key, UTF_8))).isEmpty();
  }

  @Test
  void aRemovedTenantLeavesNoAuthorsAndNoVersions() {
    as("a", put("config/x", "1"));
    as("b", put("config/x", "2"));
    long before = group.machine().position().revision();
    group.apply(new Command.RemoveTenant(TENANT, 1_000));
    try (StateView view = group.machine().view()) {
      byte[] storeKey = StoreKeys.of(TENANT, 0, bytes("config/x"));
      Version archived =
          view.exported(storeKey, Objects.requireNonNull(view.get(storeKey, before)), before);
      assertThat(archived.stamp().author())
          .as("the archive follows later")
          .isEqualTo(new Author("b", "", 0));
    }

    assertThat(group.content().rows())
        .filteredOn(row -> !row.versions().get(0).isDeleted())
        .extracting(row -> StoreKeys.shardOf(row.key()))
        .as("the removal's record and the time mark")
        .containsExactly(StoreKeys.OWNERSHIP, 6);
  }

  @Test
  void aTtlRemovesNoKeyWithoutATrace() {
    rules = rules("config/", 1);
    Operation brief =
        new Operation.Put(
            TENANT,
            0,
            1,
            Condition.ALWAYS,
            bytes("config/x"),
            bytes("brief"),
            Lifetime.ofTtl(1_000));
    as("ada", put("config/x", "right"));
    as("bob", brief);
    as("bob", brief);
    as("bob", delete("config/x"));

    assertThat(kept("config/x")).containsExactly("brief by bob, ended", "right by ada");
  }

  @Test
  void aLoweredRuleDeletesABoundedNumberOfRowsInOneCommand() {
    rules = rules("", 100);
    for (int i = 0; i < 15 * 100; i++) {
      as("a", put("k" + (10 + i % 15), Integer.toString(i / 15)));
    }
    rules = rules("", 1);

    as("a", new Operation.DeleteRange(TENANT, 0, 1, bytes("k"), bytes("l"), 1_000));
    assertThat(kept("k10")).containsExactly("deleted by a", "99 by a");
    assertThat(kept("k24")).hasSize(2 + 99 - 4).endsWith("4 by a");

    as("a", put("k24", "again"));
    assertThat(kept("k24")).isEmpty();
  }

  @Test
  void theNameOfAKeptVersionHasFixedBytes() {
    KeptRow row = new KeptRow(new byte[] {1, 0}, 2, 300, 4, 5, true, true);

    assertThat(HexFormat.of().formatHex(row.name()))
        .isEqualTo("0100ff0000" + "fffffffffffffffd" + "ac020405" + "03");
    assertThat(KeptRow.read(row.name())).usingRecursiveComparison().isEqualTo(row);
  }

  private void mergeEqual(int versions) {
    rules = new VersionRules(rules("", versions).rules(), true);
  }

  /** Writes each character as a value; a dash deletes the key. */
  private void play(String changes) {
    changes
        .chars()
        .forEach(
            value -> as("a", value == '-' ? delete("k") : put("k", Character.toString(value))));
  }

  private String before(long timeMs) {
    return before(timeMs, group.machine().position().revision(), List.of());
  }

  private String before(long timeMs, long revision, List<Long> losses) {
    try (StateView view = group.machine().view()) {
      Version earlier =
          Objects.requireNonNull(
                  new KeptState(
                          view.redacted(),
                          revision,
                          TENANT,
                          0,
                          bytes("k"),
                          bytes("l"),
                          timeMs,
                          rules,
                          new LostVersions(losses))
                      .next())
              .version();
      return KeptState.isUndecided(earlier)
          ? "?"
          : earlier.isDeleted() ? "-" : new String(earlier.value(), UTF_8);
    }
  }

  private List<Boolean> gaps(long below) {
    try (StateView view = group.machine().view()) {
      ReadResult page =
          KeptVersionReader.page(
              view, new ReadOperation.KeptVersions(TENANT, 0, 1, below, 0, 100, bytes("k"), true));
      return ((ReadResult.VersionPage) page)
          .versions().stream().map(ReadResult.TimedVersion::hasGapAfter).toList();
    }
  }

  @Test
  void equalValuesShareTheVersionOfTheFirst() {
    mergeEqual(2);
    play("g");
    as("first", put("k", "b"));
    play("b".repeat(20));

    assertThat(kept("k")).containsExactly("b by first", "g by a");
    assertThat(gaps(Long.MAX_VALUE)).containsExactly(false, false);
  }

  @Test
  void theRulesOfAnEarlierReleaseMergeNothing() {
    rules = rules("", 3);
    play("gbbb");

    assertThat(kept("k")).containsExactly("b by a", "b by a");
  }

  @ParameterizedTest
  @CsvSource({
    "2, gbbbb, -gbbbb",
    "2, abbc, ??bbc",
    "3, a-b-, -a-b-",
    "1, a-b, ??-b",
    "1, aaa, -aaa",
    "1, ab, ??b",
    "2, a-bc, ??-bc",
    "3, aa-aab, -aa-aab"
  })
  void theStateBeforeEachChangeIsKnownOrUndecided(int versions, String changes, String states) {
    mergeEqual(versions);
    long firstMs = group.wallMs + 1;
    play(changes);
    group.apply(new Command.Compact(Long.MAX_VALUE));

    assertThat(
            LongStream.rangeClosed(firstMs, group.wallMs + 1)
                .mapToObj(this::before)
                .collect(Collectors.joining()))
        .isEqualTo(states);
  }

  @Test
  void changesWithoutARuleLeaveAGapOnceTheWindowHasPassed() {
    mergeEqual(5);
    play("123");
    long third = group.machine().position().revision();
    mergeEqual(0);
    play("45");

    assertThat(gaps(third)).containsExactly(false, false);
    group.apply(new Command.Compact(Long.MAX_VALUE));
    assertThat(gaps(group.machine().position().revision())).containsExactly(true, false);
    assertThat(before(group.wallMs)).isEqualTo("?");
  }

  @Test
  void aKeyThatWasCreatedAndDeletedIsNotUntouched() {
    play("1-");
    long before = group.machine().position().revision();
    play("2-");
    LongConsumer putIfUntouched =
        since ->
            as(
                "a",
                new Operation.Transact(
                    TENANT,
                    0,
                    1,
                    new Txn(
                        List.of(
                            new Compare.OfNumber(
                                bytes("k"),
                                Compare.Field.UNTOUCHED_SINCE,
                                Compare.Relation.EQUAL,
                                since)),
                        List.of(new TxnStep.Put(bytes("k"), bytes("1"))),
                        List.of())));

    putIfUntouched.accept(before);
    group.apply(new Command.Compact(Long.MAX_VALUE));
    putIfUntouched.accept(before);
    assertThat(group.machine().position().keys()).isZero();
    putIfUntouched.accept(group.machine().position().revision());
    assertThat(group.machine().position().keys()).isOne();
  }

  @Test
  void aRestoredNameKeepsItsRepeats() {
    byte[] name = new KeptRow(new byte[] {1}, 2, 3, 4, 5, false, false, 6).name();

    assertThat(HexFormat.of().formatHex(KeptRow.read(name).restored().name()))
        .isEqualTo("010000" + "fffffffffffffffd" + "03040506" + "05");
  }

  @Test
  void onlyTheRecordOfAPurgeTellsARecreatedKeyFromANewOne() {
    mergeEqual(3);
    play("a-");
    long deletedMs = group.wallMs;
    byte[] names = KeptNames.ofKey(bytes("k"));
    purge(names);
    play("b");
    long revision = group.machine().position().revision();

    assertThat(before(deletedMs)).isEqualTo("-");
    assertThat(before(deletedMs, revision, List.of(LostVersions.digest(names)))).isEqualTo("?");
  }

  @Test
  void aPurgeDuringARevertMakesItsKeyUndecided() {
    mergeEqual(3);
    play("ab");
    long changedMs = group.wallMs;
    long revision = group.machine().position().revision();
    byte[] names = KeptNames.ofKey(bytes("k"));
    purge(names);
    write(WriteContext.NONE, Operation.Revise.purge(TENANT, 0, 1, names));

    assertThat(before(changedMs, revision, List.of())).isEqualTo("?");
  }
}
