package io.quorate.runtime.admission;

import static io.quorate.runtime.admission.Verdict.ADMITTED;
import static io.quorate.runtime.admission.Verdict.REMOVED;
import static io.quorate.runtime.admission.Verdict.UNKNOWN_KEY;
import static io.quorate.runtime.admission.Verdict.WITHOUT_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.tls.ClusterCertificate;
import io.quorate.proto.tls.ClusterCertificate.Kind;
import org.junit.jupiter.api.Test;

final class MachineListTest {
  private final CatalogView.Builder view = view(10);

  @Test
  void aRegisteredNameNeedsItsKeyAndItsRole() {
    MachineList list = MachineList.EMPTY.next(view.build());

    assertThat(list.verdict(gateway("h1", "k1"), false)).isEqualTo(ADMITTED);
    assertThat(list.verdict(gateway("h1", "other"), false)).isEqualTo(UNKNOWN_KEY);
    assertThat(list.verdict(gateway("h1", ""), false)).isEqualTo(WITHOUT_KEY);
    assertThat(list.verdict(server(Kind.NODE, "h1", "k1"), false)).isEqualTo(UNKNOWN_KEY);
  }

  @Test
  void otherNamesAreAdmittedUntilKeysAreRequired() {
    MachineList lenient = MachineList.EMPTY.next(view.build());
    view.setRevision(11).getClusterBuilder().setRequiresMachineKeys(true);
    MachineList strict = lenient.next(view.build());

    assertThat(lenient.verdict(gateway("by-hand", ""), false)).isEqualTo(ADMITTED);
    assertThat(strict.verdict(gateway("by-hand", ""), false)).isEqualTo(WITHOUT_KEY);
    assertThat(strict.verdict(gateway("invented", "k9"), false)).isEqualTo(UNKNOWN_KEY);
    assertThat(strict.verdict(gateway("invented", "k9"), true)).isEqualTo(ADMITTED);
  }

  @Test
  void aRemovedMachineIsRejectedEvenWithTheSetting() {
    MachineList list = MachineList.EMPTY.next(remove(view, "h2", "k2").build());

    assertThat(list.verdict(gateway("h2", "k2"), true)).isEqualTo(REMOVED);
    assertThat(list.verdict(gateway("h2", ""), true)).isEqualTo(REMOVED);
    assertThat(list.verdict(gateway("renamed", "k2"), true)).isEqualTo(REMOVED);
  }

  @Test
  void aReusedNameAdmitsOnlyTheSuccessor() {
    MachineList stale = MachineList.EMPTY.next(remove(view, "h2", "k2").build());
    MachineList current = stale.next(admit(view.setRevision(11), "h2", "k3").build());

    assertThat(stale.verdict(gateway("h2", "k3"), false))
        .as("no verdict that drains the successor")
        .isEqualTo(UNKNOWN_KEY);
    assertThat(current.verdict(gateway("h2", "k3"), false)).isEqualTo(ADMITTED);
    assertThat(current.verdict(gateway("h2", "k2"), false)).isEqualTo(REMOVED);
    assertThat(current.verdict(gateway("h2", ""), false)).isEqualTo(REMOVED);
  }

  @Test
  void aRecoveryOfMetaUndoesNoRemoval() {
    remove(view, "h2", "k2").getClusterBuilder().setRequiresMachineKeys(true);
    CatalogView.Builder recovered = admit(view(5), "h2", "k2");
    recovered.getClusterBuilder().setRecoveredAtMs(1);

    MachineList list = MachineList.EMPTY.next(view.build()).next(recovered.build());

    assertThat(list.verdict(gateway("h2", "k2"), false)).isEqualTo(REMOVED);
    assertThat(list.verdict(gateway("by-hand", ""), false)).isEqualTo(WITHOUT_KEY);
  }

  @Test
  void aReplayedViewDoesNotReplaceTheSavedList() {
    MachineList saved = MachineList.EMPTY.next(admit(view, "h2", "k2").build());

    assertThat(saved.next(view(9).build())).isSameAs(saved);
  }

  @Test
  void theRemovalsAreBoundedWhateverTheirTimes() {
    for (int i = 0; i < CatalogKeys.MAX_REMOVED_MACHINES; i++) {
      remove(view, "old" + i, "old" + i).getRemovedMachinesBuilder(i).setRemovedAtMs(100 + i);
    }

    MachineList list =
        MachineList.EMPTY.next(view.build()).next(remove(view(11), "h2", "k2").build());

    assertThat(list.content().getRemovedMachinesList()).hasSize(CatalogKeys.MAX_REMOVED_MACHINES);
    assertThat(list.verdict(gateway("h2", "k2"), false)).isEqualTo(REMOVED);
    assertThat(list.verdict(gateway("old1", "old1"), false)).isEqualTo(REMOVED);
  }

  private static CatalogView.Builder view(long revision) {
    CatalogView.Builder view = CatalogView.newBuilder().setRevision(revision);
    view.getClusterBuilder().setClusterId("c");
    return admit(view, "h1", "k1");
  }

  private static CatalogView.Builder admit(CatalogView.Builder view, String name, String key) {
    view.addAdmittedMachinesBuilder()
        .setName(name)
        .setKeyDigest(ByteString.copyFromUtf8(key))
        .setGateway(true);
    return view;
  }

  private static CatalogView.Builder remove(CatalogView.Builder view, String name, String key) {
    view.addRemovedMachinesBuilder().setName(name).setKeyDigest(ByteString.copyFromUtf8(key));
    return view;
  }

  private static ServerIdentity gateway(String name, String key) {
    return server(Kind.GATEWAY, name, key);
  }

  private static ServerIdentity server(Kind kind, String name, String key) {
    return new ServerIdentity(new ClusterCertificate(kind, name), ByteString.copyFromUtf8(key));
  }
}
