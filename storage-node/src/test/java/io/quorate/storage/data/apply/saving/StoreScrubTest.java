package io.quorate.storage.data.apply.saving;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.apply.state.StateChecksum;
import io.quorate.storage.data.apply.state.StoreHandle;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.UsageCounts;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.mvcc.mapdb.BackgroundRateLimit;
import io.quorate.storage.data.mvcc.mapdb.MapDbStores;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreScrubTest {
  private static final byte[] KEY = StoreKeys.of(2, 0, new byte[] {'k'});

  @TempDir Path directory;

  private static Position after(Version version) {
    long revision = version.modRevision();
    return new Position(revision, 1, revision, 0, 0, 1, new StateChecksum().ofKey(KEY, version));
  }

  @Test
  void aLostWriteIsFoundAlthoughEveryRecordIsIntact() {
    try (MvccStore store = new MapDbStores(BackgroundRateLimit.UNLIMITED).create(directory)) {
      Version written = new Version(1, 1, 1, 0, 0, new byte[] {1});
      store.put(KEY, null, written);
      store.publish(after(written));
      StoreHandle handle = new StoreHandle(store, directory, new UsageCounts());
      assertThatCode(() -> StoreScrub.run(handle, bytes -> {})).doesNotThrowAnyException();

      store.publish(after(new Version(2, 1, 2, 0, 0, new byte[] {2})));
      assertThatThrownBy(() -> StoreScrub.run(handle, bytes -> {}))
          .hasCauseInstanceOf(StoreDamagedException.class);
    }
  }
}
