package io.quorate.storage.service.machine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuthorityReply;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MachineChange;
import io.quorate.internal.v1.MachineChanged;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.MachineRequest.Action;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.SignedMachineRequest;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.certs.CertificateKind;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.certs.ProofExtension;
import io.quorate.model.certs.Signer;
import io.quorate.model.machine.MachineCipher;
import io.quorate.model.machine.MachineSignatures;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.link.TcpProbe;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.platform.config.AuthorityConfig;
import io.vertx.grpc.server.GrpcServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * {@code quorate.internal.v1.Machines}: verifies a machine's signatures, lets the leader of {@code
 * meta} decide its request, and then issues what that leader has recorded. All requests can be
 * repeated. It has its own threads, because anyone who reaches a gateway can cause its work.
 */
public final class MachineService implements Service {
  public static final long LEADER_TIMEOUT_MS = 3_000;

  /** Limits the time in which a recorded request can fetch secrets again. */
  private static final long MAX_AGE_MS = 300_000;

  private static final int PROBE_TIMEOUT_MS = 2_000;
  private static final int MAX_NAMED_NODES = 16;
  private static final int THREADS = 2;
  private static final int MAX_QUEUED = 64;
  private static final Set<Action> ISSUING =
      Set.of(
          Action.CHECK,
          Action.JOIN,
          Action.REGISTER_FIRST,
          Action.RENEW,
          Action.CHECK_MOVE,
          Action.MOVE);

  private final NodeAuthority authority;
  private final Supplier<CatalogView> views;
  private final Function<CatalogChange, CompletionStage<CatalogChanged>> leader;
  private final LongSupplier nowMs;
  private final ThreadPoolExecutor workers =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          10,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MAX_QUEUED),
          new DefaultThreadFactory("machines", true),
          (task, pool) -> {
            throw ErrorCode.OVERLOADED.error(
                "too many requests of machines are pending; retry later");
          });

  /** Creates the service; {@code leader} makes one attempt of a change, with a timeout. */
  public MachineService(
      NodeAuthority authority,
      Supplier<CatalogView> views,
      Function<CatalogChange, CompletionStage<CatalogChanged>> leader,
      LongSupplier nowMs) {
    this.authority = authority;
    this.views = views;
    this.leader = leader;
    this.nowMs = nowMs;
    workers.allowCoreThreadTimeOut(true);
  }

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveAsync(
        server,
        Methods.MACHINES_CALL,
        ErrorCode.DEADLINE_EXCEEDED,
        signed -> onWorker(() -> handle(signed)));
    InboundCall.serveAsync(
        server,
        Methods.MACHINES_AUTHORITY,
        ErrorCode.DEADLINE_EXCEEDED,
        request -> onWorker(this::pin));
  }

  private AuthorityReply pin() {
    AuthorityReply reply = AuthorityReply.newBuilder().setPin(authority.current().pin()).build();
    IssuerReadiness.requireCurrent(authority.nodeId(), views.get());
    return reply;
  }

  private <R> CompletionStage<R> onWorker(Supplier<R> work) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return work.get();
          } catch (ConfigException e) {
            throw ErrorCode.UNAVAILABLE.error(
                "a node can't use its authority's files; see quorate cluster health", e);
          }
        },
        workers);
  }

  MachineReply handle(SignedMachineRequest signed) {
    MachineAuthority signer = authority.current();
    AuthorityConfig config = authority.config();
    CatalogView view = views.get();
    FormatLevel.OPERATIONS.require(view, "registering machines");
    MachineRequest request = verified(signed, signer, view);
    requireIssuable(signed, request, signer);
    MachineChanged decided = decide(change(signed, request));
    MachineReply.Builder reply =
        describe(view)
            .addAllGateways(decided.getGatewaysList())
            .setJoinToken(decided.getJoinToken())
            .setAdmittedByKey(decided.getAdmittedByKey())
            .setKeyRemoved(decided.getKeyRemoved())
            .setHasNode(Memberships.nodeIds(view).contains(request.getMachine().getName()));
    switch (request.getAction()) {
      case CHECK ->
          reply
              .setUnreachable(probe(request.getMachine().getNodeAddress()))
              .setBackupDirectory(config.settings().getOrDefault("backup.directory", ""));
      case JOIN ->
          certify(signer, decided.getMachine(), request, reply)
              .setShared(authority.shared(!decided.getMachine().getNodeAddress().isEmpty()))
              .setCreator(decided.getCreator());
      case CHECK_MOVE ->
          reply
              .getRegisteredBuilder()
              .setNodeAddress(decided.getMachine().getNodeAddress())
              .setGatewayAddress(decided.getMachine().getGatewayAddress());
      case REGISTER_FIRST, RENEW, MOVE -> certify(signer, decided.getMachine(), request, reply);
      // The fingerprint is read first, so that a key that changes meanwhile outdates the file.
      case EXPORT ->
          reply
              .setRecoveryFingerprint(authority.recoveryFingerprint())
              .setShared(authority.shared(true));
      case STATUS ->
          reply
              .setRejoin(decided.getRejoin())
              .setSecrets(decided.getSecrets())
              .addAllRecipients(decided.getRecipientsList());
      case CONFIRM_SECRETS -> reply.setSecrets(decided.getSecrets());
      case CONFIRM_EXPORT, CONFIRM_CLIENTS, UNRECOGNIZED -> {}
    }
    if (reply.hasShared() && request.getSealsShared()) {
      seal(reply, request.getMachine());
    }
    return reply.setTimeMs(nowMs.getAsLong()).build();
  }

  /**
   * Any machine that has seen a request can send it again, even after its expulsion. It must not
   * get the secrets that have replaced its own.
   */
  private static void seal(MachineReply.Builder reply, MachineRecord machine) {
    try {
      reply
          .setSealedShared(
              MachineCipher.seal(
                  reply.getShared().toByteString(), MachineCipher.SHARED, machine.getPublicKey()))
          .clearShared();
    } catch (IOException | IllegalArgumentException e) {
      throw ErrorCode.INVALID_ARGUMENT.error("invalid machine key: it is not a P-256 key", e);
    }
  }

  private CatalogChange change(SignedMachineRequest signed, MachineRequest request) {
    return CatalogChange.newBuilder()
        .setActor(
            Actor.newBuilder()
                .setAddress(signed.getClientAddress())
                .setRequestId(signed.getRequestId()))
        .setMachine(
            MachineChange.newBuilder()
                .setRequest(request)
                .setCertificateLifetimeMs(authority.config().lifetimeMs()))
        .build();
  }

  /**
   * Fails before a token is used or a renewal is recorded. Only a caller that the catalog knows
   * gets the reason, so it first decides the request's counterpart that changes nothing.
   */
  private void requireIssuable(
      SignedMachineRequest signed, MachineRequest request, MachineAuthority signer) {
    Action action = request.getAction();
    if (!ISSUING.contains(action)) {
      return;
    }
    MachineRecord machine = request.getMachine();
    try {
      if (!machine.getNodeAddress().isEmpty()) {
        var _ =
            signer.check(
                CertificateKind.NODE,
                machine.getName(),
                hosts(machine.getNodeAddress(), machine, List.of()));
      }
      if (!machine.getGatewayAddress().isEmpty()) {
        var _ =
            signer.check(
                CertificateKind.GATEWAY,
                machine.getName(),
                hosts(machine.getGatewayAddress(), machine, authority.config().gatewayHosts()));
      }
    } catch (IllegalArgumentException e) {
      if (action != Action.REGISTER_FIRST) {
        Action harmless = request.getTokenSecret().isEmpty() ? Action.STATUS : Action.CHECK;
        var _ = decide(change(signed, request.toBuilder().setAction(harmless).build()));
      }
      throw ErrorCode.CONFLICT.error("no certificate was issued: " + e.getMessage(), e);
    }
  }

  private MachineRequest verified(
      SignedMachineRequest signed, MachineAuthority signer, CatalogView view) {
    MachineRequest request;
    try {
      request = MachineRequest.parseFrom(signed.getRequest());
    } catch (InvalidProtocolBufferException e) {
      throw ErrorCode.INVALID_ARGUMENT.error("the machine's request is malformed", e);
    }
    Action action = request.getAction();
    if (!MachineSignatures.isValid(
        signed.getRequest(),
        signed.getSignature(),
        MachineSignatures.publicKey(request.getMachine().getPublicKey()))) {
      throw ErrorCode.PERMISSION_DENIED.error("the request is not signed with its machine key");
    }
    IssuerReadiness.require(request, signer, authority.nodeId(), view);
    if ((action == Action.REGISTER_FIRST || action == Action.EXPORT)
        && !MachineSignatures.isValid(
            signed.getRequest(),
            signed.getAuthoritySignature(),
            signer.signer().certificate().getPublicKey())) {
      throw ErrorCode.PERMISSION_DENIED.error(
          "this machine's ca.key is not the key of the cluster's authority; give all nodes the same file");
    }
    if (action != Action.CHECK
        && action != Action.STATUS
        && Math.abs(nowMs.getAsLong() - request.getTimeMs()) > MAX_AGE_MS) {
      throw ErrorCode.CONFLICT.error(
          "this machine's clock differs from the cluster's by more than five minutes; synchronize the clocks with NTP");
    }
    return request;
  }

  /** The first attempt may only find out who the leader is. */
  private MachineChanged decide(CatalogChange change) {
    return leader
        .apply(change)
        .exceptionallyCompose(failure ->
            GrpcFailure.unwrap(failure) instanceof QuorateException rejection
                    && !rejection.code().isTransient()
                ? CompletableFuture.failedStage(failure)
                : leader.apply(change))
        .toCompletableFuture()
        .join()
        .getMachine();
  }

  private static MachineReply.Builder describe(CatalogView view) {
    return MachineReply.newBuilder()
        .setClusterId(view.getCluster().getClusterId())
        .setGrowing(view.getCluster().getGrowing())
        .setDataGroups(view.getGroupsCount() - 1)
        .addAllNodes(
            view.getNodesList().stream()
                .map(NodeRecord::getAddress)
                .limit(MAX_NAMED_NODES)
                .toList());
  }

  /** Only the keys come from the request. The names and the roles are those in the catalog. */
  private MachineReply.Builder certify(
      MachineAuthority signer,
      MachineRecord machine,
      MachineRequest request,
      MachineReply.Builder reply) {
    AuthorityConfig config = authority.config();
    Signer.Validity validity =
        Signer.Validity.of(
            Instant.ofEpochMilli(machine.getCertificatesExpireAtMs() - config.lifetimeMs()),
            Duration.ofMillis(config.lifetimeMs()));
    try {
      if (!machine.getNodeAddress().isEmpty()) {
        reply.setNodeCertificate(
            signer.issue(
                CertificateKind.NODE,
                machine.getName(),
                hosts(machine.getNodeAddress(), machine, List.of()),
                MachineSignatures.publicKey(request.getNodeKey()),
                validity,
                ProofExtension.of(request.getNodeProof())));
      }
      if (!machine.getGatewayAddress().isEmpty()) {
        reply.setGatewayCertificate(
            signer.issue(
                CertificateKind.GATEWAY,
                machine.getName(),
                hosts(machine.getGatewayAddress(), machine, config.gatewayHosts()),
                MachineSignatures.publicKey(request.getGatewayKey()),
                validity,
                ProofExtension.of(request.getGatewayProof())));
      }
      return reply;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> hosts(String address, MachineRecord machine, List<String> common) {
    return Stream.of(List.of(HostPort.parse(address).host()), machine.getHostsList(), common)
        .flatMap(List::stream)
        .toList();
  }

  /** Why this node can't connect to an address; empty if it can, or if there is none. */
  private static String probe(String address) {
    if (address.isEmpty()) {
      return "";
    }
    return TcpProbe.failure(HostPort.parse(address), PROBE_TIMEOUT_MS).orElse("");
  }
}
