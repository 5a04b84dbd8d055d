package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.EPOCH;
import static io.quorate.storage.data.group.GroupFixture.TENANT;
import static io.quorate.storage.data.group.GroupFixture.get;
import static io.quorate.storage.data.group.GroupFixture.text;
import static io.quorate.storage.data.group.GroupFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.kv.RevertEffect;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeptNames;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.PurgeMark;
import io.quorate.storage.data.mvcc.RevisionException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A purge hides the earlier values of its keys from every read, and nothing else. */
final class KeyPurgeTest {
  private static final byte[] ALL = {};
  private static final int[] SHARDS = {0};

  @AutoClose private GroupFixture fixture;
  private long first;
  private long leaked;
  private long replaced;

  @BeforeEach
  void leakAndPurge(@TempDir Path directory) {
    fixture = new GroupFixture(directory, GroupLimits.DEFAULT);
    first = put("db2", "old");
    leaked = put("db", "secret");
    put("db2", "new");
    replaced = put("db", "harmless");
    purge(KeptNames.ofKey(utf8("db")));
  }

  @Test
  void onlyTheKeysEarlierValuesAreRejected() {
    put("db", "later");

    assertThat(value("db", leaked)).contains("key db were purged", "before and after that key");
    assertThat(value("db", replaced)).isEqualTo("harmless");
    assertThat(value("db2", leaked)).isEqualTo("old");
    assertThat(history("db")).containsExactly("later", "harmless");
    assertThat(history("db2")).containsExactly("new", "old");
  }

  @Test
  void aPrefixCoversKeysBehindOtherMarks() {
    purge(KeptNames.ofPrefix(utf8("d")));

    assertThat(value("db2", leaked)).contains("purged");
  }

  @Test
  void aScanIsRejectedUnlessItListsPurgedKeysForARevertToSkip() {
    assertThat(((ReadResult.Refused) scan(false)).code()).isEqualTo(ErrorCode.REVISION_COMPACTED);
    var rows = ((ReadResult.Page) scan(true)).entries();
    assertThat(rows).map(row -> text(row.value())).containsExactly("", "old");
    assertThat(rows)
        .map(row -> RevertEffect.of(row, null, false))
        .containsExactly(RevertEffect.SKIP, RevertEffect.UNDELETE);
  }

  @Test
  void aWatchEndsAtAPurgedPutAndResumesWithoutThePreviousValue() {
    assertThat(((ReadResult.Changed) changes(ALL, first - 1)).upTo()).isEqualTo(first);
    assertThat(changes(ALL, first)).isEqualTo(new ReadResult.Compacted(first, replaced - 1));
    var resumed = ((ReadResult.Changed) changes(ALL, replaced - 1)).changes().get(0);
    assertThat(text(resumed.put().value())).isEqualTo("harmless");
    assertThat(resumed.previous().value()).isEmpty();
    assertThat(((ReadResult.Changed) changes(utf8("db2"), first - 1)).changes()).hasSize(2);
  }

  @Test
  void anEarlierBackupReadsTheValueUntilTheErasure() {
    byte[] key = StoreKeys.of(TENANT, 0, utf8("db"));
    try (StateView view = fixture.machine.view()) {
      assertThat(text(view.get(key, leaked).value())).isEqualTo("secret");
      round();
      assertThatThrownBy(() -> view.get(key, leaked)).isInstanceOf(RevisionException.class);
    }
    assertThat(value("db", leaked)).contains("purged");
    assertThat(value("db2", leaked)).isEqualTo("old");
  }

  @Test
  void marksAreBoundedWithoutRevealingAValueAndEndWithTheWindow() {
    long recent = 0;
    for (int i = 0; i < 60; i++) {
      recent = put("other", "v" + i);
      purge(KeptNames.ofKey(utf8("x".repeat(4_000) + i)));
    }
    put("other", "last");

    assertThat(marks()).isEqualTo(33);
    assertThat(value("db", leaked)).contains("purged");
    assertThat(value("other", recent - 2)).isEqualTo("v58");
    fixture.propose(new Command.Compact(Long.MAX_VALUE));
    round();
    assertThat(marks()).isZero();
  }

  private long marks() {
    MvccStore.KeyRange records = CompactRevisions.records();
    try (StateView view = fixture.machine.view()) {
      return view
          .scan(
              records.start(),
              records.end(),
              view.position().revision(),
              new MvccStore.ScanBudget(1_000, 1 << 20, true, false))
          .stream()
          .filter(row -> PurgeMark.isMark(row.key()))
          .count();
    }
  }

  private void round() {
    fixture.propose(new Command.Erase(Command.Erase.Step.BEGIN));
    fixture.propose(new Command.Erase(Command.Erase.Step.FINISH));
  }

  private void purge(byte[] names) {
    assertThat(fixture.write(Operation.Revise.purge(TENANT, 0, EPOCH, names)).get(0))
        .isInstanceOf(Outcome.Revised.class);
  }

  private long put(String key, String value) {
    return ((Outcome.Written) fixture.write(GroupFixture.put(0, key, value)).get(0)).modRevision();
  }

  /** The value, or why it can't be read. */
  private String value(String key, long revision) {
    ReadResult result = read(get(0, key, revision));
    return result instanceof ReadResult.Found found
        ? text(found.entry().value())
        : ((ReadResult.Refused) result).detail();
  }

  private List<String> history(String key) {
    ReadResult page = read(new ReadOperation.Versions(TENANT, 0, EPOCH, 0, 10, utf8(key)));
    return ((ReadResult.VersionPage) page)
        .versions().stream().map(version -> text(version.entry().value())).toList();
  }

  private ReadResult scan(boolean listsPurged) {
    return read(
        new ReadOperation.Scan(
            TENANT, SHARDS, EPOCH, leaked, ALL, ALL, 10, 0, false, false, listsPurged));
  }

  private ReadResult changes(byte[] start, long after) {
    return read(
        new ReadOperation.Changes(
            TENANT,
            SHARDS,
            EPOCH,
            false,
            after,
            start,
            ALL,
            new ChangeFilter(true, true, true),
            1 << 20,
            0,
            List.of()));
  }

  private ReadResult read(ReadOperation read) {
    return fixture.read(false, read).results().get(0);
  }
}
