package io.quorate.storage.platform.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.runtime.admission.MachineList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MessageFileTest {
  private static final String GOLDEN =
      "71756f726174652d6d616368696e657320310abe3d1870080712060a0163b01301b213090a0268311201311801ba13090a0268321201321805";

  @TempDir Path directory;

  @Test
  void theFormatStaysTheSame() throws IOException {
    file().saveIfChanged(list()::content);

    assertThat(HexFormat.of().formatHex(Files.readAllBytes(directory.resolve("machines"))))
        .isEqualTo(GOLDEN);
    assertThat(file().read()).isEqualTo(list().content());
  }

  @Test
  void aDamagedFileIsWrittenAgain() throws IOException {
    byte[] damaged = HexFormat.of().parseHex(GOLDEN);
    damaged[damaged.length - 1]++;
    Files.write(directory.resolve("machines"), damaged);
    MessageFile<CatalogView> file = file();

    assertThat(file.read()).isEqualTo(MachineList.EMPTY.content());
    file.saveIfChanged(list()::content);
    assertThat(directory.resolve("machines")).hasBinaryContent(HexFormat.of().parseHex(GOLDEN));
  }

  @Test
  void aClusterWithoutMachinesHasNoFile() {
    CatalogView.Builder view = CatalogView.newBuilder().setRevision(7);
    view.getClusterBuilder().setClusterId("c");

    file().saveIfChanged(MachineList.EMPTY.next(view.build())::content);

    assertThat(directory).isEmptyDirectory();
  }

  private MessageFile<CatalogView> file() {
    return new MessageFile<>(
        directory.resolve("machines"), CatalogView.getDefaultInstance(), CatalogView.parser());
  }

  private static MachineList list() {
    CatalogView.Builder view = CatalogView.newBuilder().setRevision(7);
    view.getClusterBuilder().setClusterId("c").setRequiresMachineKeys(true);
    view.addAdmittedMachinesBuilder()
        .setName("h1")
        .setKeyDigest(ByteString.copyFromUtf8("1"))
        .setNode(true);
    view.addRemovedMachinesBuilder()
        .setName("h2")
        .setKeyDigest(ByteString.copyFromUtf8("2"))
        .setRemovedAtMs(5);
    return MachineList.EMPTY.next(view.build());
  }
}
