package io.quorate.storage.control.admin.machine;

import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.CreateJoinTokenRequest;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.JoinToken;
import io.quorate.internal.v1.MachineChanged;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.MachineTokenRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RejoinState;
import io.quorate.internal.v1.TokenCreator;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.job.MembershipJob;
import io.quorate.model.machine.MachineNames;
import io.quorate.model.machine.MachineTokens;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.access.JoinSessions;
import io.quorate.storage.control.admin.topology.NodeChanges;
import io.quorate.storage.control.admin.transaction.AdminErrors;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Decides a machine's request, whose signatures a node has verified. Anyone can send one, so it
 * causes no write, not even an audit line, until its token or its key is found. Pure.
 *
 * @param lifetimeMs of the certificates that the node issues afterwards
 */
record MachineAdmission(MachineRequest request, long lifetimeMs, CatalogTransaction catalog) {
  private static final int MAX_HOSTS = 32;
  private static final int RECENT_JOBS = 50;

  void decide(MachineChanged.Builder result) {
    checkName();
    switch (request.getAction()) {
      case CHECK -> {
        var _ = admit();
        result.setKeyRemoved(keys().isRemoved(claimed().getPublicKey()));
        audit(AuditLog.NO_LINE);
      }
      case JOIN -> {
        new MachineTokenRules(catalog).use(admit(), claimed()).ifPresent(result::setCreator);
        register(result);
      }
      case REGISTER_FIRST -> {
        boolean isNew = registered().isEmpty() && !request.getAdopts();
        admitFirst();
        register(result);
        if (isNew && keys().isAdmitted(claimed().getName())) {
          keys().require();
        }
      }
      case STATUS -> {
        result.setMachine(authenticate(AuditLog.NO_LINE));
        rejoin(result.getMachine()).ifPresent(result::setRejoin);
        describeSecrets(result);
        if (request.getShowsKey()) {
          keys().admit(result.getMachine());
        }
      }
      case RENEW -> {
        result.setMachine(certified(authenticate("machine.renew").toBuilder()));
        if (!hasProofs()) {
          allowWithoutProofs();
        }
      }
      case CHECK_MOVE -> result.setMachine(checkMove(AuditLog.NO_LINE));
      case MOVE ->
          result.setMachine(
              certified(new MachineMoves(catalog).move(checkMove("machine.move"), claimed())));
      case EXPORT -> {
        MachineRecord machine = authenticate("recovery_file.create");
        requireNode(machine);
        var _ = withRecoveryFile(machine);
      }
      case CONFIRM_EXPORT -> {
        requireNode(authenticate(AuditLog.NO_LINE));
        catalog.put(
            CatalogKeys.CLUSTER,
            catalog.cluster().toBuilder()
                .setRecoveryFingerprint(request.getRecoveryFingerprint())
                .build());
      }
      case CONFIRM_SECRETS -> {
        secrets().confirm(authenticate(AuditLog.NO_LINE).getName(), request.getStage());
        result.setSecrets(secrets().status(claimed().getName()));
      }
      case CONFIRM_CLIENTS -> {
        requireNode(authenticate("cluster.confirm_clients"));
        secrets().confirmClients(request.getStage());
      }
      case UNRECOGNIZED -> throw AdminErrors.unknownChange();
    }
    result.setAdmittedByKey(keys().isAdmitted(claimed().getName()));
  }

  private MachineRecord checkMove(String action) {
    MachineRecord machine = authenticate(action);
    checkAddress(claimed().getNodeAddress());
    checkAddress(claimed().getGatewayAddress());
    new MachineMoves(catalog).check(machine, claimed());
    return machine;
  }

  private void describeSecrets(MachineChanged.Builder result) {
    result.setSecrets(secrets().status(claimed().getName()));
    if (request.getListsMachines()) {
      requireNode(result.getMachine());
      result.addAllRecipients(catalog.listWritten(CatalogKeys.MACHINES, MachineRecord.parser()));
    }
    if (request.getListsCredentials()) {
      requireNode(result.getMachine());
      result.getSecretsBuilder().addAllRecentCredentials(new RecentCredentials(catalog).lines());
    }
  }

  private SecretsDelivery secrets() {
    return new SecretsDelivery(catalog);
  }

  private MachineKeys keys() {
    return new MachineKeys(catalog);
  }

  private boolean hasProofs() {
    return request.hasNodeProof() && request.hasGatewayProof();
  }

  /** A machine of release 0.7.0, or one that has returned to it, gets certificates as then. */
  private void allowWithoutProofs() {
    if (keys().isNeededBy(claimed().getName())) {
      throw conflict(
          "the servers would reject a certificate that this release requests for %s; upgrade Quorate on this machine"
              .formatted(claimed().getName()));
    }
    keys().withdraw(claimed().getName());
  }

  /**
   * Servers that run already keep their certificates for a moment, so their machine confirms later
   * that they show its key.
   */
  private void admitServers(MachineRecord machine, boolean mayRun) {
    if (!hasProofs()) {
      allowWithoutProofs();
    } else if (!mayRun
        || keys().isAdmitted(machine.getName())
        || keys().isNeededBy(machine.getName())) {
      keys().admit(machine);
    }
  }

  /** The rejoin that runs, or that has ended since the machine's last join. */
  private Optional<RejoinState> rejoin(MachineRecord machine) {
    long lastId = catalog.getBytes(CatalogKeys.LAST_JOB_ID).map(CatalogNumbers::read).orElse(0L);
    Stream<JobRecord> ended =
        LongStream.concat(
                LongStream.of(request.getRejoinJobId()),
                LongStream.iterate(lastId, id -> id > 0, id -> id - 1).limit(RECENT_JOBS))
            .mapToObj(id -> catalog.get(CatalogKeys.endedJob(id), JobRecord.parser()))
            .flatMap(Optional::stream)
            .filter(job -> job.getEndedAtMs() >= machine.getJoinedAtMs());
    return Stream.concat(
            catalog.listWritten(CatalogKeys.RUNNING_JOBS, JobRecord.parser()).stream(), ended)
        .filter(job ->
            job.getKind().equals(MembershipJob.REJOIN)
                && job.getTarget().equals("node/" + claimed().getName()))
        .findFirst()
        .map(job ->
            RejoinState.newBuilder()
                .setJobId(job.getJobId())
                .setResult(job.getEndedAtMs() == 0 ? "" : job.getResult())
                .build());
  }

  private void checkName() {
    audit(AuditLog.NO_LINE);
    FormatLevels.require(FormatLevel.OPERATIONS, "registering machines", catalog);
    checkArgument(MachineNames.isName(claimed().getName()), "invalid name of a machine");
  }

  private MachineRecord claimed() {
    return request.getMachine();
  }

  private Optional<MachineRecord> ofSameName() {
    return catalog.get(CatalogKeys.machine(claimed().getName()), MachineRecord.parser());
  }

  private Optional<MachineRecord> registered() {
    return ofSameName().filter(known -> known.getPublicKey().equals(claimed().getPublicKey()));
  }

  private void audit(String action) {
    catalog.describe(action, "machine/" + claimed().getName());
  }

  private void actAsMachine() {
    catalog
        .audit()
        .getActorBuilder()
        .setTenant(Principal.SYSTEM_TENANT)
        .setSubject("machine/" + claimed().getName());
  }

  private MachineRecord authenticate(String action) {
    MachineRecord machine =
        registered()
            .orElseThrow(() ->
                ErrorCode.PERMISSION_DENIED.error(
                    "this machine is not registered, so it gets no certificates: it was removed or replaced. To keep it, run quorate join with a new token"));
    audit(action);
    actAsMachine();
    return claimed().getHadRecoveryFile() ? withRecoveryFile(machine) : machine;
  }

  private MachineRecord withRecoveryFile(MachineRecord machine) {
    MachineRecord marked = machine.toBuilder().setHadRecoveryFile(true).build();
    if (!machine.getHadRecoveryFile()) {
      catalog.put(CatalogKeys.machine(marked.getName()), marked);
    }
    return marked;
  }

  private static void requireNode(MachineRecord machine) {
    if (machine.getNodeAddress().isEmpty()) {
      throw ErrorCode.PERMISSION_DENIED.error(
          "only a machine with a storage node can save a recovery file, or replace the secrets");
    }
  }

  private MachineTokenRecord admit() {
    MachineTokenRules tokens = new MachineTokenRules(catalog);
    MachineTokenRecord token = tokens.find(request.getTokenSecret());
    audit("machine.join");
    catalog.detail("token", MachineTokens.id(token.getDigest()));
    catalog.detail("token_creator", token.getCreator());
    tokens.requireUsable(token, claimed(), registered().isPresent());
    secrets().requireNoneInFlight();
    boolean ownsName = registered().isPresent() || !token.getGrant().getReplaces().isEmpty();
    boolean hasNode = catalog.getBytes(CatalogKeys.node(claimed().getName())).isPresent();
    if (!ownsName && (ofSameName().isPresent() || (hasNode && !request.getAdopts()))) {
      throw ErrorCode.NODE_EXISTS.error(
          "the cluster already has a machine %s: choose another --name, or take its place with a token of: quorate machine token --replace %1$s"
              .formatted(claimed().getName()));
    }
    if (ofSameName().isEmpty()
        && catalog.names(CatalogKeys.MACHINES, MachineChanges.MAX_MACHINES).size()
            >= MachineChanges.MAX_MACHINES) {
      throw conflict(
          "the cluster has "
              + MachineChanges.MAX_MACHINES
              + " machines; remove those that no longer exist");
    }
    checkAddresses();
    return token;
  }

  private void admitFirst() {
    audit("machine.join");
    if (registered().isEmpty()) {
      if (!catalog.names(CatalogKeys.MACHINES, 1).isEmpty()) {
        throw conflict(
            "the cluster has its first machine already; run quorate join --adopt with a token of: quorate machine token");
      }
      if (!request.getAdopts()) {
        catalog.put(CatalogKeys.CLUSTER, catalog.cluster().toBuilder().setGrowing(true).build());
      }
    }
    checkAddresses();
  }

  private void checkAddresses() {
    checkArgument(
        claimed().getHostsCount() <= MAX_HOSTS
            && claimed().getHostsList().stream().allMatch(MachineNames::isHost),
        "a machine can have " + MAX_HOSTS + " further hosts, each a DNS name or an IP address");
    checkAddress(claimed().getNodeAddress());
    checkAddress(claimed().getGatewayAddress());
    for (NodeRecord node : catalog.nodes()) {
      boolean hasName = node.getNodeId().equals(claimed().getName());
      boolean hasAddress = node.getAddress().equals(claimed().getNodeAddress());
      if (hasAddress && !hasName) {
        throw ErrorCode.ADDRESS_IN_USE.error(
            "node %s already has the address %s: take its place with a token of: quorate machine token --replace %1$s"
                .formatted(node.getNodeId(), node.getAddress()));
      }
      if (hasName && !hasAddress) {
        throw conflict(
            "node %s has the address %s: give this machine that address, or let it join under another name and then decommission %1$s"
                .formatted(node.getNodeId(), node.getAddress()));
      }
    }
  }

  private static void checkAddress(String address) {
    try {
      checkArgument(
          address.isEmpty() || MachineNames.isHost(HostPort.parse(address).host()),
          "invalid address: its host is not a DNS name or an IP address");
    } catch (ConfigException e) {
      throw ErrorCode.INVALID_ARGUMENT.error("invalid address: it is not host:port", e);
    }
  }

  private void register(MachineChanged.Builder result) {
    actAsMachine();
    catalog.change("node", "", claimed().getNodeAddress());
    catalog.change("gateway", "", claimed().getGatewayAddress());
    catalog.change("hosts", "", String.join(",", claimed().getHostsList()));
    // A repeated join must not hide that the machine's replicas were not copied.
    long joinedAtMs =
        registered()
            .filter(known -> rejoin(known).filter(job -> !job.getResult().equals("ok")).isPresent())
            .map(MachineRecord::getJoinedAtMs)
            .orElse(catalog.nowMs());
    // A machine that takes over a name may be the same one, with the same disks.
    boolean hadRecoveryFile =
        claimed().getHadRecoveryFile()
            || ofSameName().filter(MachineRecord::getHadRecoveryFile).isPresent();
    if (keys().isRemoved(claimed().getPublicKey())) {
      throw conflict(
          "this machine was removed, and its key is not admitted again; run quorate join of this release with a new token");
    }
    Optional<MachineRecord> earlier = registered();
    if (earlier.isEmpty()) {
      ofSameName().ifPresent(new MachineRemoval(catalog)::cutOff);
    }
    MachineRecord.Builder machine =
        claimed().toBuilder()
            .setJoinedAtMs(joinedAtMs)
            .setHadRecoveryFile(hadRecoveryFile)
            .clearJoinTokenDigest();
    recordSession(machine, earlier.orElse(MachineRecord.getDefaultInstance()), result.getCreator());
    if (!claimed().getNodeAddress().isEmpty()) {
      JoinToken token = NodeChanges.newToken(CreateJoinTokenRequest.getDefaultInstance(), catalog);
      result.setJoinToken(token.getToken());
      machine.setJoinTokenDigest(token.getDigest());
    }
    result.setMachine(certified(machine));
    admitServers(result.getMachine(), request.getAdopts() || earlier.isPresent());
  }

  /** A machine has one session, so that its removal leaves none. */
  private void recordSession(
      MachineRecord.Builder machine, MachineRecord earlier, TokenCreator creator) {
    if (creator.getSessionId().isEmpty()) {
      machine.setSessionUser(earlier.getSessionUser()).setSessionId(earlier.getSessionId());
    } else {
      JoinSessions.end(earlier.getSessionUser(), earlier.getSessionId(), catalog);
      machine.setSessionUser(creator.getUsername()).setSessionId(creator.getSessionId());
    }
  }

  private MachineRecord certified(MachineRecord.Builder machine) {
    MachineRecord record = machine.setCertificatesExpireAtMs(catalog.nowMs() + lifetimeMs).build();
    catalog.put(CatalogKeys.machine(record.getName()), record);
    return record;
  }
}
