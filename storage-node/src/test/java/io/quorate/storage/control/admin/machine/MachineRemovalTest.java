package io.quorate.storage.control.admin.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MachineChange;
import io.quorate.internal.v1.MachineChanged;
import io.quorate.internal.v1.MachineGrant;
import io.quorate.internal.v1.MachineProof;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.MachineRequest.Action;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RemoveNodeRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.machine.MachineTokens;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.RandomBytes;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The catalog's side of admission and removal, with the voters h1 to h3. */
final class MachineRemovalTest {
  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();

  @BeforeEach
  void joinThreeMachines() {
    setLevel(FormatLevel.FLEET);
    catalog.put(
        CatalogKeys.tenant("system"),
        TenantRecord.newBuilder().setName("system").setTenantId(1).build());
    catalog.put(
        CatalogKeys.user(1, "admin"),
        UserRecord.newBuilder()
            .setTenantId(1)
            .setUsername("admin")
            .setPasswordHash("hash")
            .setCreatedAtMs(1)
            .addRoles("admin")
            .build());
    send(request(Action.REGISTER_FIRST, "h1", "k1").setAdopts(true));
    send(request(Action.STATUS, "h1", "k1").setShowsKey(true));
    putNode("h1");
    for (String name : List.of("h2", "h3")) {
      join(request(Action.JOIN, name, "k" + name.charAt(1)), "");
      putNode(name);
    }
    catalog.put(
        CatalogKeys.group("meta"),
        GroupRecord.newBuilder()
            .setGroupId("meta")
            .addAllReplicas(List.of("h1", "h2", "h3"))
            .build());
  }

  @Test
  void aRemovalRecordsTheKeyAndEndsTheSessionAndAllTokens() {
    String session = signIn(join(request(Action.JOIN, "h4", "k4"), ""));
    ByteString unused = token("");

    remove("h4");

    assertThat(keys().isCutOff("h4")).isTrue();
    assertThat(keys().isRemoved(ByteString.copyFromUtf8("k4"))).isTrue();
    assertThat(catalog.get(CatalogKeys.session(1, "admin", session))).isEmpty();
    assertThat(catalog.get(CatalogKeys.revocation(session))).isPresent();
    assertThat(catalog.list(CatalogKeys.JOIN_TOKENS, "", 10)).isEmpty();
    assertThatThrownBy(() -> send(request(Action.JOIN, "h5", "k5").setTokenSecret(unused)))
        .hasMessageContaining("was revoked");
  }

  @Test
  void aDecommissionEndsOnlyTheMachinesOwnTokens() {
    String session = signIn(join(request(Action.JOIN, "h4", "k4"), ""));
    putNode("h4");
    ByteString replacing = token("h4");
    ByteString other = token("");

    change(
        CatalogChange.newBuilder().setRemoveNode(RemoveNodeRequest.newBuilder().setNodeId("h4")));

    assertThat(keys().isCutOff("h4")).isTrue();
    assertThat(catalog.get(CatalogKeys.session(1, "admin", session))).isEmpty();
    assertThat(catalog.list(CatalogKeys.JOIN_TOKENS, "", 10)).hasSize(3);
    assertThatThrownBy(() -> send(request(Action.JOIN, "h4", "k5").setTokenSecret(replacing)))
        .hasMessageContaining("was revoked");
    assertThat(send(request(Action.JOIN, "h5", "k5").setTokenSecret(other)).getAdmittedByKey())
        .isTrue();
  }

  @Test
  void aReplacementRemovesItsPredecessor() {
    String session = signIn(join(request(Action.JOIN, "h4", "k4"), ""));

    assertThat(join(request(Action.JOIN, "h4", "k5"), "h4").getAdmittedByKey()).isTrue();

    assertThat(keys().isRemoved(ByteString.copyFromUtf8("k4"))).isTrue();
    assertThat(catalog.get(CatalogKeys.session(1, "admin", session))).isEmpty();
  }

  @Test
  void aRepeatedJoinLeavesOneSession() {
    String first = signIn(join(request(Action.JOIN, "h4", "k4"), ""));

    join(request(Action.JOIN, "h4", "k4"), "");

    assertThat(catalog.get(CatalogKeys.session(1, "admin", first))).isEmpty();
  }

  @Test
  void aRemovedKeyNeverJoinsAgain() {
    remove("h3");

    assertThat(join(request(Action.CHECK, "h3", "k3"), "h3").getKeyRemoved()).isTrue();
    assertThatThrownBy(() -> join(request(Action.JOIN, "h3", "k3"), "h3"))
        .hasMessageContaining("not admitted again");
  }

  @Test
  void noRemovalTakesAQuorumAway() {
    assertThatThrownBy(() -> remove("h3", "h2")).hasMessageContaining("meta would lose its quorum");

    remove("h3", "h3");

    assertThatThrownBy(() -> remove("h2")).hasMessageContaining("meta would lose its quorum");
  }

  @Test
  void theLastGatewayStays() {
    for (String name : List.of("h2", "h3")) {
      ByteString secret = token(MachineGrant.newBuilder().setNode(true));
      MachineRequest.Builder again = request(Action.JOIN, name, "k" + name.charAt(1));
      again.getMachineBuilder().clearGatewayAddress();
      send(again.setTokenSecret(secret));
    }

    assertThatThrownBy(() -> remove("h1")).hasMessageContaining("no machine with a gateway");
  }

  @Test
  void anUpgradedMachineCountsOnceItsServersShowItsKey() {
    join(request(Action.JOIN, "h4", "k4").clearNodeProof().clearGatewayProof(), "");
    send(request(Action.RENEW, "h4", "k4"));
    assertThatThrownBy(() -> keys().requireFromAllServers())
        .hasMessageContaining("with this release: h4");

    send(request(Action.STATUS, "h4", "k4").setShowsKey(true));

    assertThat(keys().notRenewed()).isEmpty();
    putNode("by-hand");
    assertThatThrownBy(() -> keys().requireFromAllServers())
        .hasMessageContaining("not registered as machines: by-hand");
  }

  @Test
  void anEarlierReleaseRenewsOnlyWhileItsCertificatesAreAdmitted() {
    MachineRequest.Builder old =
        request(Action.RENEW, "h2", "k2").clearNodeProof().clearGatewayProof();
    assertThat(send(old).getAdmittedByKey()).isFalse();

    send(request(Action.STATUS, "h2", "k2").setShowsKey(true));
    CatalogTransaction strict = new CatalogTransaction(catalog, MapCatalog.NOW_MS);
    new MachineKeys(strict).requireFromAllServers();
    assertThat(catalog.apply(strict.toCommand())).isTrue();

    assertThatThrownBy(() -> send(old)).hasMessageContaining("upgrade Quorate");
  }

  @Test
  void theViewGetsNoRecordsDuringARollingUpgrade() {
    setLevel(FormatLevel.OPERATIONS);

    assertThat(join(request(Action.JOIN, "h4", "k4"), "").getAdmittedByKey()).isFalse();
    remove("h4");

    assertThat(catalog.list(CatalogKeys.REMOVED_MACHINES, "", 10)).isEmpty();
  }

  @Test
  void aNewClusterAdmitsOnlyMachineKeys() {
    MapCatalog founded = new MapCatalog();
    founded.put(CatalogKeys.CLUSTER, keys().catalog().cluster());
    CatalogTransaction first = new CatalogTransaction(founded, MapCatalog.NOW_MS);

    new MachineAdmission(request(Action.REGISTER_FIRST, "h1", "k1").build(), 1, first)
        .decide(MachineChanged.newBuilder());

    assertThat(first.cluster().getRequiresMachineKeys()).isTrue();
    assertThat(keys().isNeededBy("by-hand")).as("in an adopted cluster").isFalse();
  }

  private MachineKeys keys() {
    return new MachineKeys(new CatalogTransaction(catalog, MapCatalog.NOW_MS));
  }

  private void setLevel(FormatLevel level) {
    catalog.put(
        CatalogKeys.CLUSTER, ClusterRecord.newBuilder().setFormatLevel(level.number()).build());
  }

  private void putNode(String name) {
    catalog.put(
        CatalogKeys.node(name),
        NodeRecord.newBuilder().setNodeId(name).setAddress(name + ":7101").build());
  }

  private static MachineRequest.Builder request(Action action, String name, String key) {
    return MachineRequest.newBuilder()
        .setAction(action)
        .setNodeProof(MachineProof.getDefaultInstance())
        .setGatewayProof(MachineProof.getDefaultInstance())
        .setMachine(
            MachineRecord.newBuilder()
                .setName(name)
                .setPublicKey(ByteString.copyFromUtf8(key))
                .setNodeAddress(name + ":7101")
                .setGatewayAddress(name + ":8443"));
  }

  private MachineChanged join(MachineRequest.Builder request, String replaces) {
    return send(request.setTokenSecret(token(replaces)));
  }

  private MachineChanged send(MachineRequest.Builder request) {
    return change(MachineChange.newBuilder().setRequest(request));
  }

  /** Starts the join's session as a gateway does, and returns its id. */
  private String signIn(MachineChanged joined) {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change
        .getIdentityBuilder()
        .setTenant("system")
        .getStartSessionBuilder()
        .setUsername("admin")
        .setVerifiedHash("hash")
        .setSessionId(joined.getCreator().getSessionId());
    return change(change).getSession().getSessionId();
  }

  private ByteString token(String replaces) {
    return token(MachineGrant.newBuilder().setReplaces(replaces));
  }

  private ByteString token(MachineGrant.Builder grant) {
    ByteString secret = ByteString.copyFrom(RandomBytes.of(MachineTokens.SECRET_BYTES));
    MachineChange.Builder change = MachineChange.newBuilder();
    change
        .getCreateTokenBuilder()
        .setDigest(MachineTokens.digest(secret))
        .setGrant(grant)
        .setSignsIn(true);
    change(change);
    return secret;
  }

  private void remove(String name, String... down) {
    change(MachineChange.newBuilder().setRemove(name).addAllDownNodes(List.of(down)));
  }

  private MachineChanged change(MachineChange.Builder change) {
    return change(CatalogChange.newBuilder().setMachine(change)).getMachine();
  }

  private CatalogChanged change(CatalogChange.Builder change) {
    return catalog.change(
        administration,
        change.setActor(Actor.newBuilder().setTenant("system").setSubject("admin")).build());
  }
}
