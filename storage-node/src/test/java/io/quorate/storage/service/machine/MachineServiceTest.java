package io.quorate.storage.service.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.CreateJoinTokenRequest;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MachineChange;
import io.quorate.internal.v1.MachineGrant;
import io.quorate.internal.v1.MachineProof;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.MachineRequest.Action;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RemoveNodeRequest;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.internal.v1.SignedMachineRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.certs.AuthorityChain;
import io.quorate.model.certs.Pem;
import io.quorate.model.certs.RootAuthority;
import io.quorate.model.certs.Signer;
import io.quorate.model.machine.MachineCipher;
import io.quorate.model.machine.MachineProofs;
import io.quorate.model.machine.MachineSignatures;
import io.quorate.model.machine.MachineTokens;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.model.secret.RandomBytes;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.ClusterCertificate;
import io.quorate.proto.tls.ClusterCertificate.Kind;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.config.NodeConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The service and the catalog's rules, in a cluster whose first machine is h1. */
final class MachineServiceTest {
  private static final MachineGrant BOTH = MachineGrant.getDefaultInstance();
  private static final UserRecord ADMIN =
      UserRecord.newBuilder()
          .setUsername("admin")
          .setPasswordHash("hash")
          .setCreatedAtMs(1)
          .addRoles("admin")
          .build();

  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();
  private final Signer.Signed ca = Signer.authority(Duration.ofDays(1));
  private final Applicant first = new Applicant("h1", "10.0.0.1");
  private final Applicant second = new Applicant("h2", "10.0.0.2");
  private long nowMs = MapCatalog.NOW_MS;

  @TempDir Path directory;
  private NodeConfig config;
  private NodeAuthority authority;
  private MachineService service;

  private final class Applicant {
    final KeyPair keys = Signer.newKeys();
    final MachineRequest.Builder request = MachineRequest.newBuilder();

    Applicant(String name, String host) {
      ByteString key = ByteString.copyFrom(keys.getPublic().getEncoded());
      request
          .setNodeKey(key)
          .setGatewayKey(key)
          .getMachineBuilder()
          .setName(name)
          .setPublicKey(key)
          .setNodeAddress(host + ":7101")
          .setGatewayAddress(host + ":8443");
      request.setNodeProof(proof(Kind.NODE, name)).setGatewayProof(proof(Kind.GATEWAY, name));
    }

    private MachineProof proof(Kind kind, String name) {
      return MachineProofs.of(
          new ClusterCertificate(kind, name),
          keys.getPublic(),
          request.getMachine().getPublicKey(),
          bytes -> MachineSignatures.sign(bytes, keys.getPrivate()));
    }

    SignedMachineRequest.Builder signed(Action action) {
      ByteString bytes = request.setAction(action).setTimeMs(nowMs).build().toByteString();
      return SignedMachineRequest.newBuilder()
          .setRequest(bytes)
          .setSignature(MachineSignatures.sign(bytes, keys.getPrivate()));
    }

    MachineReply send(Action action) {
      return service.handle(signed(action).build());
    }

    MachineReply sendAsAuthority(Action action) {
      SignedMachineRequest.Builder signed = signed(action);
      return service.handle(
          signed
              .setAuthoritySignature(MachineSignatures.sign(signed.getRequest(), ca.key()))
              .build());
    }

    SharedConfiguration open(MachineReply reply) throws IOException {
      return SharedConfiguration.parseFrom(
          MachineCipher.open(
              reply.getSealedShared(),
              MachineCipher.SHARED,
              request.getMachine().getPublicKey(),
              keys.getPrivate().getEncoded()));
    }

    MachineReply join(ByteString secret) {
      request.setTokenSecret(secret);
      return send(Action.JOIN);
    }
  }

  @BeforeEach
  void registerTheFirstMachine() throws IOException {
    Files.writeString(directory.resolve("ca.pem"), Pem.of(List.of(ca.certificate())));
    Files.writeString(directory.resolve("ca.key"), Pem.of(ca.key()));
    for (String name : List.of("secret", "master.key", "backup.key")) {
      Files.writeString(directory.resolve(name), MasterKeys.newKey());
    }
    config =
        NodeConfigFile.read(
            Files.writeString(
                directory.resolve("node.yaml"),
                """
                cluster: {name: prod, secret_file: secret, master_key_file: master.key}
                node: {id: h1, data_dir: data, zone: a, listen: "10.0.0.1:7101", metrics_listen: "10.0.0.1:7201"}
                peers: {h1: "10.0.0.1:7101"}
                tls: {certificate: ca.pem, private_key: ca.key, ca: ca.pem}
                authority: {key_file: ca.key, gateway_hosts: [kv.example]}
                backup: {s3: {bucket: backups}, key_file: backup.key}
                """),
            Map.of());
    authority =
        new NodeAuthority(() -> config, Map.of("AWS_ACCESS_KEY_ID", "id", "OTHER", "secret"));
    catalog.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder().setFormatLevel(FormatLevel.SUPPORTED.number()).build());
    catalog.put(
        CatalogKeys.tenant("system"),
        TenantRecord.newBuilder().setName("system").setTenantId(1).build());
    putAdmin(ADMIN.toBuilder());
    putNode("h1", "10.0.0.1:7101");
    service =
        new MachineService(
            authority,
            () -> CatalogView.newBuilder().setCluster(cluster()).build(),
            change ->
                CompletableFuture.completedStage(catalog.change(administration, change, nowMs)),
            () -> nowMs);
    first.sendAsAuthority(Action.REGISTER_FIRST);
  }

  @Test
  void aJoinBringsCertificatesSecretsAndSharedSettings() throws Exception {
    MachineReply reply = second.join(token(BOTH));

    X509Certificate gateway = leaf(reply.getGatewayCertificate());
    gateway.verify(ca.certificate().getPublicKey());
    assertThat(gateway.getPublicKey()).isEqualTo(second.keys.getPublic());
    assertThat(MachineProofs.machineKey(gateway))
        .contains(second.request.getMachine().getPublicKey());
    assertThat(gateway.getSubjectAlternativeNames().toString()).contains("10.0.0.2", "kv.example");
    assertThat(leaf(reply.getNodeCertificate()).getSubjectX500Principal().getName())
        .contains("CN=h2", "OU=node");
    assertThat(reply.getShared().getFilesMap())
        .containsOnlyKeys("ca.pem", "ca.key", "cluster.secret", "master.key", "backup.key");
    assertThat(reply.getShared().getSettingsMap())
        .containsOnlyKeys("cluster.name", "backup.s3.bucket", "authority.gateway_hosts");
    assertThat(reply.getShared().getEnvironmentMap()).containsOnlyKeys("AWS_ACCESS_KEY_ID");
    assertThat(reply.getCreator().getUsername()).isEqualTo("admin");
    assertThat(catalog.audit())
        .extracting(AuditRecord::getAction)
        .endsWith("machine_token.create", "machine.join");
  }

  @Test
  void onlyTheMachineCanReadTheSecretsInAReply() throws IOException {
    String key = Files.readString(directory.resolve("backup.key"));
    first.request.setSealsShared(true);
    second.request.setSealsShared(true);

    MachineReply exported = first.sendAsAuthority(Action.EXPORT);
    MachineReply joined = second.join(token(BOTH));

    assertThat(exported.toByteString().concat(joined.toByteString()).toStringUtf8())
        .doesNotContain(key, "PRIVATE KEY");
    assertThat(first.open(exported).getFilesMap()).containsEntry("backup.key", key);
    assertThat(second.open(joined).getFilesMap()).containsEntry("backup.key", key);
    assertThatThrownBy(() -> second.open(exported)).hasMessageContaining("can't be decrypted");
  }

  @Test
  void aMachineLearnsThatItsRejoinHasFailed() {
    catalog.put(
        CatalogKeys.endedJob(7),
        JobRecord.newBuilder()
            .setJobId(7)
            .setKind("node.rejoin")
            .setTarget("node/h1")
            .setEndedAtMs(nowMs)
            .setResult("cancelled")
            .build());
    first.request.setRejoinJobId(7);

    assertThat(first.send(Action.STATUS).getRejoin().getResult()).isEqualTo("cancelled");

    nowMs += 1_000;
    first.sendAsAuthority(Action.REGISTER_FIRST);
    assertThat(first.send(Action.STATUS).getRejoin().getResult())
        .as("after a repeated join")
        .isEqualTo("cancelled");
  }

  @Test
  void aGatewayNeverGetsWhatOnlyNodesHave() throws Exception {
    ByteString secret = token(MachineGrant.newBuilder().setGateway(true).build());
    assertThatThrownBy(() -> second.join(secret)).hasMessageContaining("for the role gateway");

    second.request.getMachineBuilder().clearNodeAddress();
    assertThat(second.send(Action.CHECK).hasShared()).isFalse();
    SharedConfiguration shared = second.join(secret).getShared();
    second.request.getMachineBuilder().setNodeAddress("10.0.0.1:7101").addHosts("other.example");
    MachineReply renewed = second.send(Action.RENEW);

    assertThat(shared.getFilesMap()).containsOnlyKeys("ca.pem", "cluster.secret", "master.key");
    assertThat(shared.getEnvironmentMap()).isEmpty();
    assertThat(renewed.hasShared()).isFalse();
    assertThat(renewed.getNodeCertificate()).isEmpty();
    assertThat(leaf(renewed.getGatewayCertificate()).getSubjectAlternativeNames().toString())
        .doesNotContain("other.example");
    assertThatThrownBy(() -> second.sendAsAuthority(Action.EXPORT))
        .hasMessageContaining("only a machine with a storage node");
  }

  @Test
  void onlyItsMachineCanRepeatATokenAndOnlyUntilItExpires() {
    ByteString secret = token(BOTH);
    second.join(secret);

    assertThat(second.join(secret).hasShared()).isTrue();
    assertThatThrownBy(() -> new Applicant("h2", "10.0.0.2").join(secret))
        .hasMessageContaining("already used by the machine h2");
    nowMs += 3_600_000;
    assertThatThrownBy(() -> second.join(secret)).hasMessageContaining("has expired");
  }

  @Test
  void aRevokedTokenIsRejected() {
    ByteString secret = token(BOTH);
    change(
        CatalogChange.newBuilder()
            .setMachine(
                MachineChange.newBuilder()
                    .setRevokeToken(MachineTokens.id(MachineTokens.digest(secret)))));

    assertThatThrownBy(() -> second.join(secret)).hasMessageContaining("was revoked");
  }

  @Test
  void aTokenEndsWithItsCreatorsRights() {
    ByteString secret = token(BOTH);

    for (UserRecord.Builder later :
        List.of(
            ADMIN.toBuilder().setDisabled(true),
            ADMIN.toBuilder().clearRoles(),
            ADMIN.toBuilder().setCreatedAtMs(2))) {
      putAdmin(later);
      assertThatThrownBy(() -> second.join(secret))
          .hasMessageContaining("no longer an administrator");
    }
    putAdmin(ADMIN.toBuilder().setPasswordHash("another"));
    assertThat(second.join(secret).getCreator().getUsername()).isEmpty();
  }

  @Test
  void aJoinTokenOfNodesFetchesNothingAndCausesNoWrite() {
    ByteString old =
        change(
                CatalogChange.newBuilder()
                    .setCreateJoinToken(CreateJoinTokenRequest.getDefaultInstance()))
            .getJoinToken()
            .getTokenBytes();
    List<CatalogRecord> before = catalog.list("", "", 1_000);

    assertThatThrownBy(() -> second.join(old)).hasMessageContaining("unknown to this cluster");
    assertThatThrownBy(() -> second.send(Action.RENEW)).hasMessageContaining("not registered");
    assertThat(catalog.list("", "", 1_000)).isEqualTo(before);
  }

  @Test
  void aRemovedNodeGetsNothingEvenWithItsToken() {
    ByteString secret = token(BOTH);
    second.join(secret);
    putNode("h2", "10.0.0.2:7101");

    change(
        CatalogChange.newBuilder().setRemoveNode(RemoveNodeRequest.newBuilder().setNodeId("h2")));

    assertThatThrownBy(() -> second.send(Action.RENEW)).hasMessageContaining("not registered");
    assertThatThrownBy(() -> second.join(secret)).hasMessageContaining("already used");
    assertThatThrownBy(() -> second.sendAsAuthority(Action.REGISTER_FIRST))
        .hasMessageContaining("first machine already");
  }

  @Test
  void onlyAReplacementTakesANameAndItEndsTheOldKey() {
    Applicant successor = new Applicant("h1", "10.0.0.1");
    ByteString replacing = token(MachineGrant.newBuilder().setReplaces("h1").build());
    assertThatThrownBy(() -> successor.join(token(BOTH)))
        .hasMessageContaining("already has a machine h1");
    assertThatThrownBy(() -> second.join(replacing)).hasMessageContaining("for the machine h1");
    assertThatThrownBy(() -> new Applicant("h1", "10.0.0.9").join(replacing))
        .hasMessageContaining("has the address 10.0.0.1:7101");

    successor.join(replacing);

    assertThatThrownBy(() -> first.send(Action.RENEW)).hasMessageContaining("not registered");
  }

  /** The machine commands resend these requests after a lost response. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "UNRECOGNIZED")
  void aResentRequestDoesNotUndoItsMachinesReplacement(Action action) {
    if (action == Action.CHECK || action == Action.JOIN) {
      first.request.setTokenSecret(token(MachineGrant.newBuilder().setReplaces("h1").build()));
    }
    SignedMachineRequest.Builder lost = first.signed(action);
    lost.setAuthoritySignature(MachineSignatures.sign(lost.getRequest(), ca.key()));
    service.handle(lost.build());
    new Applicant("h1", "10.0.0.1")
        .join(token(MachineGrant.newBuilder().setReplaces("h1").build()));
    MachineRecord replaced = machine("h1");

    Throwable rejection = catchThrowable(() -> service.handle(lost.build()));

    assertThat(machine("h1")).isEqualTo(replaced);
    if (action != Action.CHECK) {
      assertThat(rejection).isInstanceOf(QuorateException.class);
    }
  }

  @Test
  void aMachineMovesOnlyAfterItsNode() throws CertificateException {
    claimHost(first, "10.0.0.9");
    assertThat(first.send(Action.CHECK_MOVE).getRegistered().getNodeAddress())
        .isEqualTo("10.0.0.1:7101");
    assertThatThrownBy(() -> first.send(Action.MOVE)).hasMessageContaining("a copy of it");
    putNode("h1", "10.0.0.9:7101");
    assertThat(first.send(Action.STATUS).getGatewaysList()).startsWith("10.0.0.9:8443");

    first.send(Action.MOVE);

    MachineReply renewed = first.send(Action.RENEW);
    assertThat(renewed.getGatewaysList()).containsExactly("10.0.0.9:8443");
    assertThat(leaf(renewed.getNodeCertificate()).getSubjectAlternativeNames())
        .containsExactly(List.of(7, "10.0.0.9"));
  }

  @Test
  void aMoveTakesNoOtherMachinesAddressAndNoOtherRole() {
    second.join(token(BOTH));
    putNode("h2", "10.0.0.2:7101");

    claimHost(first, "10.0.0.2");
    assertThatThrownBy(() -> first.send(Action.CHECK_MOVE))
        .hasMessageContaining("h2 already has the address 10.0.0.2:7101");
    first.request.getMachineBuilder().setNodeAddress("10.0.0.1:7101");
    assertThatThrownBy(() -> first.send(Action.MOVE))
        .hasMessageContaining("h2 already has the address 10.0.0.2:8443");
    first.request.getMachineBuilder().clearGatewayAddress();
    assertThatThrownBy(() -> first.send(Action.MOVE)).hasMessageContaining("which servers");
    assertThatThrownBy(() -> new Applicant("h1", "10.0.0.9").send(Action.MOVE))
        .hasMessageContaining("not registered");
  }

  @Test
  void aMoveToAnAddressThatTheAuthorityForbidsIsNotRecorded() throws Exception {
    second.request.getMachineBuilder().clearNodeAddress();
    second.join(token(MachineGrant.newBuilder().setGateway(true).build()));
    constrainAuthority("10.0.0.0/8");

    second.request.getMachineBuilder().setGatewayAddress("192.0.2.1:8443");
    assertThatThrownBy(() -> second.send(Action.MOVE)).hasMessageContaining("don't permit 192");

    assertThat(first.send(Action.STATUS).getGatewaysList()).contains("10.0.0.2:8443");
    assertThatThrownBy(() -> second.send(Action.CHECK_MOVE))
        .hasMessageContaining("don't permit 192");
  }

  private void constrainAuthority(String network) throws Exception {
    GeneralSubtree[] permitted = {
      new GeneralSubtree(new GeneralName(GeneralName.iPAddress, network))
    };
    X509CertificateHolder constrained =
        new JcaX509v3CertificateBuilder(ca.certificate())
            .addExtension(Extension.nameConstraints, true, new NameConstraints(permitted, null))
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(ca.key()));
    Files.writeString(
        directory.resolve("ca.pem"),
        Pem.of(List.of(new JcaX509CertificateConverter().getCertificate(constrained))));
  }

  private static void claimHost(Applicant machine, String host) {
    machine
        .request
        .getMachineBuilder()
        .setNodeAddress(host + ":7101")
        .setGatewayAddress(host + ":8443");
  }

  @Test
  void forgedAndOldRequestsAreRejected() {
    SignedMachineRequest recorded = first.signed(Action.RENEW).build();
    second.request.setMachine(first.request.getMachine());

    assertThatThrownBy(() -> second.send(Action.RENEW)).hasMessageContaining("not signed");
    assertThatThrownBy(() -> first.send(Action.EXPORT))
        .hasMessageContaining("not the key of the cluster's authority");
    nowMs += 300_001;
    assertThatThrownBy(() -> service.handle(recorded)).hasMessageContaining("clock");
  }

  @Test
  void healthSaysWhenTheRecoveryFileIsOutOfDate() throws IOException {
    first.request.setRecoveryFingerprint(
        first.sendAsAuthority(Action.EXPORT).getRecoveryFingerprint());
    assertThat(finding()).contains("recovery_file_outdated");
    first.send(Action.CONFIRM_EXPORT);
    assertThat(finding()).isEmpty();

    Files.writeString(directory.resolve("backup.key"), MasterKeys.newKey());
    config = NodeConfigFile.read(directory.resolve("node.yaml"), Map.of());
    assertThat(finding()).contains("recovery_file_outdated");

    Files.writeString(directory.resolve("ca.key"), Pem.of(Signer.newKeys().getPrivate()));
    assertThat(finding()).contains("authority_unusable");
  }

  @Test
  void aRecoveryFileThatTrustsARetiredAuthorityIsOutOfDate() throws IOException {
    X509Certificate old = Signer.authority(Duration.ofDays(1)).certificate();
    Files.writeString(directory.resolve("ca.pem"), Pem.of(List.of(ca.certificate(), old)));
    first.request.setRecoveryFingerprint(
        first.sendAsAuthority(Action.EXPORT).getRecoveryFingerprint());
    first.send(Action.CONFIRM_EXPORT);
    assertThat(finding()).isEmpty();

    Files.writeString(directory.resolve("ca.pem"), Pem.of(List.of(ca.certificate())));

    assertThat(finding()).contains("recovery_file_outdated");
  }

  @Test
  void theCatalogRemembersWhichMachinesHadARecoveryFile() {
    second.join(token(BOTH));
    first.sendAsAuthority(Action.EXPORT);
    first.send(Action.RENEW);
    assertThat(hadRecoveryFile("h1")).isTrue();
    assertThat(hadRecoveryFile("h2")).isFalse();

    second.request.getMachineBuilder().setHadRecoveryFile(true);
    second.send(Action.RENEW);

    assertThat(hadRecoveryFile("h2")).isTrue();
  }

  private boolean hadRecoveryFile(String name) {
    return machine(name).getHadRecoveryFile();
  }

  private MachineRecord machine(String name) {
    return new CatalogTransaction(catalog, nowMs)
        .get(CatalogKeys.machine(name), MachineRecord.parser())
        .orElseThrow();
  }

  @Test
  void anExpiredAuthorityUsesNoTokenAndTellsNoStranger() throws IOException {
    ByteString secret = token(BOTH);
    Signer.Signed expired = Signer.authority(Duration.ofMinutes(-1));
    Files.writeString(directory.resolve("ca.pem"), Pem.of(List.of(expired.certificate())));
    Files.writeString(directory.resolve("ca.key"), Pem.of(expired.key()));

    assertThatThrownBy(() -> second.send(Action.RENEW)).hasMessageContaining("not registered");
    assertThatThrownBy(() -> first.send(Action.RENEW)).hasMessageContaining("has expired");
    assertThatThrownBy(() -> second.join(secret)).hasMessageContaining("has expired");
    assertThat(finding()).contains("authority_unusable");

    Files.writeString(directory.resolve("ca.pem"), Pem.of(List.of(ca.certificate())));
    Files.writeString(directory.resolve("ca.key"), Pem.of(ca.key()));
    assertThat(new Applicant("h3", "10.0.0.3").join(secret).getNodeCertificate()).isNotEmpty();
  }

  @Test
  void healthWarnsAYearBeforeTheAuthorityExpires() {
    AuthorityChain chain = RootAuthority.create().newIssuer().chain();
    Instant end = chain.firstToExpire().getNotAfter().toInstant();

    assertThat(NodeAuthority.endsSoon(chain, end.minus(Duration.ofDays(366)))).isEmpty();
    assertThat(NodeAuthority.endsSoon(chain, end.minus(Duration.ofDays(364))).map(Finding::getCode))
        .contains("authority_ends_soon");
  }

  @Test
  void tokensAreBounded() {
    for (int i = 0; i < 500; i++) {
      token(BOTH);
    }
    assertThatThrownBy(() -> token(BOTH)).hasMessageContaining("revoke some");

    nowMs += 3_600_000;
    token(BOTH);

    assertThat(catalog.list(CatalogKeys.MACHINE_TOKENS, "", 1_000)).hasSize(1);
  }

  private Optional<String> finding() {
    return authority.finding(Optional.of(cluster())).map(Finding::getCode);
  }

  private ClusterRecord cluster() {
    return new CatalogTransaction(catalog, nowMs).cluster();
  }

  private void putAdmin(UserRecord.Builder user) {
    catalog.put(CatalogKeys.user(1, "admin"), user.build());
  }

  private void putNode(String id, String address) {
    catalog.put(
        CatalogKeys.node(id), NodeRecord.newBuilder().setNodeId(id).setAddress(address).build());
  }

  private ByteString token(MachineGrant grant) {
    ByteString secret = ByteString.copyFrom(RandomBytes.of(MachineTokens.SECRET_BYTES));
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change
        .getMachineBuilder()
        .getCreateTokenBuilder()
        .setDigest(MachineTokens.digest(secret))
        .setGrant(grant)
        .setSignsIn(true);
    change(change);
    return secret;
  }

  private CatalogChanged change(CatalogChange.Builder change) {
    return catalog.change(
        administration,
        change.setActor(Actor.newBuilder().setTenant("system").setSubject("admin")).build(),
        nowMs);
  }

  private static X509Certificate leaf(String chain) throws CertificateException {
    return Pem.certificates(chain.getBytes(UTF_8)).get(0);
  }
}
