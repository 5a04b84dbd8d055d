package io.quorate.storage.background.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.storage.data.apply.state.StoreKeys;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreTargetsTest {
  @Test
  void aKeyThatIsShorterThanThePrefixIsNotRestored() {
    byte[] prefix = {'a', 0};
    BackupInfo backup =
        new BackupInfo(
            2,
            "b",
            "c",
            "acme",
            2,
            "2026-12-31T00:00:00Z",
            0,
            0,
            false,
            List.of(),
            List.of(new BackupInfo.Tenant("acme", 3, 2)));
    BackupWork.Builder work =
        BackupWork.newBuilder().setRestore(true).setPrefix(ByteString.copyFrom(prefix));
    work.getTenantBuilder().setTenantId(4).setShards(2);
    CatalogView.Builder catalog = CatalogView.newBuilder();
    catalog.addRoutesBuilder().setTenantId(4).setLastShard(1).setGroupId("g2");

    RestoreTargets targets = new RestoreTargets(work.build(), backup, "g2", catalog.build());

    assertThat(targets.place(StoreKeys.of(3, 0, prefix), prefix)).isPresent();
    byte[] shorter = {'a'};
    assertThat(targets.place(StoreKeys.of(3, 0, shorter), shorter)).isEmpty();
  }
}
