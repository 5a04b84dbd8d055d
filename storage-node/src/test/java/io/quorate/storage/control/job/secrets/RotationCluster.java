package io.quorate.storage.control.job.secrets;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.AdmittedMachine;
import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MachineProof;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.internal.v1.RotationPlan;
import io.quorate.internal.v1.SecretsEvent;
import io.quorate.internal.v1.SecretsRecord;
import io.quorate.internal.v1.SecretsStatus;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.certs.Signer;
import io.quorate.model.machine.MachineSignatures;
import io.quorate.model.machine.MachineTokens;
import io.quorate.model.machine.SecretsStages;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.storage.cluster.catalog.SigningKeys;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The real catalog with the machines h1 to h4. Its one group has the voters h1, h2 and h4. */
final class RotationCluster {
  static final long TIMEOUT_MS = 120_000;

  final MapCatalog records = new MapCatalog();
  final MasterKeys newMasterKey = MasterKeys.parse(MasterKeys.newKey());

  /** The machines that neither confirm nor reply. */
  final Set<String> off = new HashSet<>();

  MasterKeys leadersMasterKey = newMasterKey;
  long nowMs = MapCatalog.NOW_MS;

  private final Administration rules = new Administration(600_000, MasterKeySource.NONE, 1);
  private final Map<String, KeyPair> keys = new TreeMap<>();
  private int signingKeys;

  RotationCluster() {
    records.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder()
            .setClusterId("c")
            .setFormatLevel(FormatLevel.FLEET.number())
            .build());
    TenantRecord.Builder system = TenantRecord.newBuilder().setName("system").setTenantId(1);
    system.getBackupScheduleBuilder().setNextAtMs(Long.MAX_VALUE);
    records.put(CatalogKeys.tenant("system"), system.build());
    List.of("h1", "h2", "h3", "h4").forEach(this::add);
    setVoters("h1", "h2", "h4");
  }

  void add(String name) {
    KeyPair pair = Signer.newKeys();
    keys.put(name, pair);
    MachineRecord machine =
        identity(name).setNodeAddress(name + ":1").setGatewayAddress(name + ":2").build();
    records.put(CatalogKeys.machine(name), machine);
    records.put(
        CatalogKeys.admittedMachine(name),
        AdmittedMachine.newBuilder()
            .setName(name)
            .setKeyDigest(MachineTokens.digest(machine.getPublicKey()))
            .setNode(true)
            .setGateway(true)
            .build());
    records.put(
        CatalogKeys.node(name),
        NodeRecord.newBuilder()
            .setNodeId(name)
            .setAddress(name + ":1")
            .setIncarnation("i")
            .build());
  }

  void setVoters(String... voters) {
    records.put(
        CatalogKeys.group("meta"),
        GroupRecord.newBuilder().setGroupId("meta").addAllReplicas(List.of(voters)).build());
  }

  private MachineRecord.Builder identity(String name) {
    return MachineRecord.newBuilder()
        .setName(name)
        .setPublicKey(ByteString.copyFrom(keys.get(name).getPublic().getEncoded()));
  }

  CatalogTransaction now() {
    return new CatalogTransaction(records, nowMs);
  }

  SecretsRecord record() {
    return now().cluster().getSecrets();
  }

  List<String> machines() {
    return now().listWritten(CatalogKeys.MACHINES, MachineRecord.parser()).stream()
        .map(MachineRecord::getName)
        .toList();
  }

  List<String> signingKeyIds() {
    return now().listWritten(CatalogKeys.SIGNING_KEYS, SigningKeyRecord.parser()).stream()
        .map(SigningKeyRecord::getKeyId)
        .toList();
  }

  JobRecord job(long jobId) {
    return now()
        .get(CatalogKeys.runningJob(jobId), JobRecord.parser())
        .or(() -> now().get(CatalogKeys.endedJob(jobId), JobRecord.parser()))
        .orElseThrow();
  }

  /** What the command on h1 would request. */
  RotationPlan.Builder plan(String... expels) {
    RotationPlan.Builder plan =
        RotationPlan.newBuilder()
            .setClusterId("c")
            .setMachine("h1")
            .setBasedOn(record().getStage())
            .setGeneration(record().getStage().getGeneration() + 1)
            .addAllExpels(List.of(expels))
            .setMasterKeyId(newMasterKey.keyIds().get(0))
            .setMachineTimeoutMs(TIMEOUT_MS);
    machines().stream()
        .filter(name -> !List.of(expels).contains(name))
        .forEach(name ->
            plan.addRecipientsBuilder()
                .setName(name)
                .setPublicKey(identity(name).getPublicKey())
                .setHasNode(true)
                .getSecretsBuilder()
                .setEnvelope(ByteString.copyFromUtf8(name + plan.getGeneration())));
    return plan;
  }

  long begin(RotationPlan.Builder plan) {
    return begin(plan, plan.getMachine());
  }

  long begin(RotationPlan.Builder plan, String signer) {
    ByteString bytes = plan.build().toByteString();
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change
        .getRotateSecretsBuilder()
        .setPlan(bytes)
        .setSignature(
            MachineSignatures.sign(SecretsStages.statement(bytes), keys.get(signer).getPrivate()))
        .addAllDownNodes(off)
        .setKey(signingKey());
    return change(change).getJob().getJobId();
  }

  private SigningKeyRecord signingKey() {
    return SigningKeys.sealed(
        SigningKeyRecord.newBuilder().setKeyId("k" + ++signingKeys).build(), leadersMasterKey);
  }

  CatalogChanged change(CatalogChange.Builder change) {
    change.getActorBuilder().setTenant("system").setSubject("admin");
    return records.change(rules, change.build(), nowMs);
  }

  SecretsStatus send(String machine, MachineRequest.Action action) {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change
        .getMachineBuilder()
        .getRequestBuilder()
        .setAction(action)
        .setMachine(identity(machine))
        .setStage(record().getStage());
    return change(change).getMachine().getSecrets();
  }

  void join(String machine, ByteString tokenSecret) {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change
        .getMachineBuilder()
        .getRequestBuilder()
        .setAction(MachineRequest.Action.JOIN)
        .setMachine(
            identity(machine).setNodeAddress(machine + ":1").setGatewayAddress(machine + ":2"))
        .setTokenSecret(tokenSecret)
        .setNodeProof(MachineProof.getDefaultInstance())
        .setGatewayProof(MachineProof.getDefaultInstance());
    change(change);
  }

  /** Lets the machines that run confirm, and takes all steps that follow. */
  void settle() {
    do {
      List.copyOf(record().getPendingList()).stream()
          .filter(name -> !off.contains(name))
          .forEach(name -> send(name, MachineRequest.Action.CONFIRM_SECRETS));
    } while (step());
  }

  /** Applies the job's next event, if it has one. */
  boolean step() {
    JobRecord job = job(record().getJobId());
    Optional<SecretsEvent.Builder> event =
        job.getEndedAtMs() > 0
            ? Optional.empty()
            : new RotationSteps(job, view(), observed(), nowMs).next();
    event.ifPresent(next ->
        change(
            CatalogChange.newBuilder()
                .setAdvanceJob(
                    AdvanceJobRequest.newBuilder()
                        .setJobId(job.getJobId())
                        .setSecrets(next.setKey(signingKey())))));
    return event.isPresent();
  }

  CatalogView view() {
    CatalogTransaction now = now();
    return CatalogView.newBuilder()
        .setCluster(now.cluster())
        .addAllNodes(now.nodes())
        .addAllGroups(now.groups())
        .addAllJobs(now.writtenJobs())
        .addAllAdmittedMachines(
            now.listWritten(CatalogKeys.ADMITTED_MACHINES, AdmittedMachine.parser()))
        .build();
  }

  private ObservedCluster observed() {
    List<String> up = new ArrayList<>(machines());
    up.removeAll(off);
    ObservedCluster.Builder observed = ObservedCluster.newBuilder().addAllReachableNodes(up);
    up.forEach(name ->
        observed.putNodes(
            name,
            ObservedNode.newBuilder()
                .setDiskFreeBytes(1L << 40)
                .setDiskTotalBytes(1L << 40)
                .build()));
    ObservedGroup.Builder meta = ObservedGroup.newBuilder();
    now()
        .group("meta")
        .getReplicasList()
        .forEach(name ->
            meta.addMembersBuilder()
                .setNodeId(name)
                .setUp(up.contains(name))
                .setCaughtUp(up.contains(name)));
    return observed.putGroups("meta", meta.build()).build();
  }
}
