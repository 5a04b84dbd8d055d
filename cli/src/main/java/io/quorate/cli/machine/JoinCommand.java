package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.ShellCommand;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.certs.PemFiles;
import io.quorate.cli.machine.MachineState.Origin;
import io.quorate.cli.machine.MachineState.Stage;
import io.quorate.internal.v1.MachineGrant;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.MachineToken;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.machine.MachineTokens;
import io.quorate.model.machine.SharedFile;
import io.quorate.proto.error.QuorateException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate join}: makes this machine a member of a cluster. Nothing is written until the
 * cluster has checked the token.
 */
@Command(
    name = "join",
    header = "Add this machine to a cluster.",
    description = {
      "Run it as root, after installing the package. It fetches the certificates, the secrets and the",
      "shared settings, starts the servers that the token is for, and signs you in. It never",
      "overwrites a cluster, and you can repeat it after an interruption."
    },
    footer = {
      "  echo TOKEN | quorate join --token-file -",
      "  quorate join --token-file token --zone b",
      "  quorate join --token-file token --adopt"
    })
public final class JoinCommand extends ShellCommand implements Callable<Integer> {
  @Mixin MachineOptions options = new MachineOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "TOKEN",
      description =
          "From quorate init or quorate machine token. Other users of the machine can see it.")
  @Nullable String text;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "Read the token, or the printed command, from a file; - is standard input.")
  @Nullable Path tokenFile;

  @Override
  public Integer call() throws IOException, InterruptedException {
    MachineToken token = token();
    String tokenId = MachineTokens.id(MachineTokens.digest(token.getSecret()));
    try (MachineFiles files = MachineFiles.open()) {
      Optional<MachineState> earlier = MachineState.read(files);
      if (earlier.isPresent() && !earlier.get().isWritingFiles()) {
        requireSameMachine(files, earlier.get());
      }
      if (earlier
          .filter(state -> state.hasReached(Stage.DONE) && state.tokenId().equals(tokenId))
          .isPresent()) {
        confirmMember(shell, files, earlier.get());
        return ExitCode.OK;
      }
      shell.say("Checking this machine...");
      MachineState state = plan(files, token, tokenId, earlier);
      MachineClient client = new MachineClient(ClusterTrust.pinned(token.getPin()), state);
      MachineReply checked = check(files, token, state, client, earlier);
      if (checked.getKeyRemoved()) {
        // The servers of a removed machine don't recover, and a copy of its key may exist.
        ServerUnits.stopAll();
        state = state.withNewKey();
        client = new MachineClient(ClusterTrust.pinned(token.getPin()), state);
      }
      state = state.knowing(checked).save(files);
      shell.say("Fetching the certificates and the secrets...");
      MachineReply cluster = fetch(files, token, state, client);
      state = state.knowing(cluster).save(files);
      new MemberStart(shell, files, state, client).run(cluster.getHasNode());
      state.at(Stage.DONE).save(files);
    }
    return ExitCode.OK;
  }

  private MachineToken token() throws IOException {
    UsageChecks.check((text == null) != (tokenFile == null), "give either a TOKEN or --token-file");
    try {
      return MachineTokens.parse(
          tokenFile == null
              ? Objects.requireNonNull(text)
              : shell.readText(tokenFile).strip().replaceFirst("(?s)^echo (.*) \\| .*", "$1"));
    } catch (QuorateException e) {
      throw new CliException(ExitCode.USAGE, e.detail(), e);
    }
  }

  /** A machine that has its configuration keeps its name and its address. */
  private void requireSameMachine(MachineFiles files, MachineState state)
      throws IOException, InterruptedException {
    CloneCheck.requireUnmoved(files, state);
    Machine machine = state.machine();
    if ((options.name != null && !options.name.equals(machine.name()))
        || (options.address != null
            && machine.servers().keySet().stream()
                .noneMatch(server -> Hosts.areSame(machine.host(server), options.address)))) {
      throw CliException.conflict(
          "this machine is set up as %s at %s, which differs from --name or --address, and nothing was changed. To change its address, run: quorate machine move. To let it join as another machine, %s"
              .formatted(machine.name(), machine.host(), MachineFiles.START_OVER));
    }
  }

  /** Checks a machine whose set-up has ended. */
  static void confirmMember(Shell shell, MachineFiles files, MachineState state)
      throws IOException, InterruptedException {
    ServerUnits units = new ServerUnits(files, state.machine());
    units.start();
    units.awaitAll();
    var _ = MachineClient.of(files, state).status();
    shell.say(
        "This machine is already set up as %s, and serves. No option was applied."
            .formatted(state.machine().name()));
  }

  private MachineState plan(
      MachineFiles files, MachineToken token, String tokenId, Optional<MachineState> earlier)
      throws IOException, InterruptedException {
    MachineGrant grant = token.getGrant();
    Set<ServerKind> servers =
        Stream.of(ServerKind.values())
            .filter(server -> server == ServerKind.NODE ? grant.getNode() : grant.getGateway())
            .collect(Collectors.toSet());
    if (options.name == null && !grant.getReplaces().isEmpty()) {
      options.name = grant.getReplaces();
    }
    Optional<Machine> configured =
        options.adopts
            ? Optional.of(new Adoption(shell, files).describe(options, token.getGatewaysList()))
            : earlier
                .filter(state -> !state.isWritingFiles())
                .map(MachineState::machine)
                .map(known ->
                    options.hosts.isEmpty()
                        ? known
                        : new Machine(known.name(), options.hosts, known.servers()));
    if (earlier.isEmpty() && configured.isEmpty()) {
      new Preflight(shell, files).requireUnused();
    } else if (configured.isEmpty()) {
      files.journal().requireOnlyOwnWrites();
    }
    Machine machine =
        configured.isPresent()
            ? configured.get()
            : options.describe(servers, token.getGatewaysList());
    if (!machine.servers().keySet().equals(servers)) {
      throw CliException.conflict(
          "the token is for the role %s, which does not match this machine's servers; create one with: quorate machine token --role %s"
              .formatted(
                  MachineTokens.role(grant),
                  MachineTokens.role(
                      MachineGrant.newBuilder()
                          .setNode(machine.has(ServerKind.NODE))
                          .setGateway(machine.has(ServerKind.GATEWAY))
                          .build())));
    }
    if (configured.isEmpty()
        && files.hasData()
        && earlier
            .filter(state -> state.origin() == Origin.JOIN && state.machine().equals(machine))
            .isEmpty()) {
      throw CliException.conflict(
          "another command has begun to set up this machine. Repeat it with the same names and ports; "
              + MachineFiles.START_OVER);
    }
    // The cluster may know the earlier key, and renewals must continue if this join fails.
    MachineKey key = earlier.map(MachineState::key).orElseGet(MachineKey::generate);
    return MachineState.begun(
        configured.isPresent() ? Origin.ADOPT : Origin.JOIN,
        machine,
        key,
        tokenId,
        token.getGatewaysList());
  }

  private MachineReply check(
      MachineFiles files,
      MachineToken token,
      MachineState state,
      MachineClient client,
      Optional<MachineState> earlier)
      throws IOException, InterruptedException {
    Preflight preflight = new Preflight(shell, files);
    Machine machine = state.machine();
    preflight.checkHost(machine);
    // The servers of an interrupted join may already have votes and clients, so they keep running.
    boolean isNew =
        state.origin() == Origin.JOIN
            && !ServerUnits.isActive(ServerKind.NODE)
            && !ServerUnits.isActive(ServerKind.GATEWAY)
            && !files.hasData();
    if (isNew) {
      ServerUnits.stopAll();
    }
    Closeable ports = isNew ? Preflight.holdPorts(machine) : () -> {};
    MachineReply cluster;
    try (ports) {
      shell.say("Checking the token and the connections...");
      cluster = client.call(request(MachineRequest.Action.CHECK, token));
    }
    if (!isNew
        && (earlier
                .map(MachineState::clusterId)
                .filter(id -> !id.isEmpty() && !id.equals(cluster.getClusterId()))
                .isPresent()
            || PemFiles.certificates(files.authorities()).stream()
                .map(MachineTokens::pin)
                .noneMatch(token.getPin()::equals)
            || (options.adopts && machine.has(ServerKind.NODE) && !cluster.getHasNode()))) {
      throw CliException.conflict(
          "this machine belongs to another cluster than the token, and nothing was changed; "
              + MachineFiles.START_OVER);
    }
    preflight.checkCluster(machine, cluster, client.clockOffsetMs(), isNew);
    if (isNew && machine.has(ServerKind.NODE) && !cluster.getBackupDirectory().isEmpty()) {
      Preflight.checkStoreDirectory(cluster.getBackupDirectory());
      if (!Files.exists(Path.of(cluster.getBackupDirectory(), "quorate.store"))) {
        throw CliException.conflict(
            cluster.getBackupDirectory()
                + " is not the cluster's backup store; mount the directory that the other nodes use");
      }
    }
    return cluster;
  }

  private MachineReply fetch(
      MachineFiles files, MachineToken token, MachineState state, MachineClient client)
      throws IOException, InterruptedException {
    Machine machine = state.machine();
    ServerCertificates certificates = new ServerCertificates(files, machine);
    MachineRequest.Builder request = request(MachineRequest.Action.JOIN, token);
    Map<ServerKind, KeyPair> keys = certificates.newKeys(request);
    MachineReply reply = client.call(request);
    SharedConfiguration shared = reply.getShared();
    shell.say("Writing the keys and the configuration...");
    ServerConfigs configs = new ServerConfigs(files, machine);
    if (state.origin() == Origin.JOIN) {
      configs.writeSecrets(shared);
      configs.writeMembers(shared, options.zone, reply.getNodesList());
    } else if (machine.has(ServerKind.NODE)) {
      new Adoption(shell, files)
          .addAuthority(
              shared.getFilesOrThrow(SharedFile.AUTHORITY_KEY.fileName()), shared.getSettingsMap());
    }
    configs.updateSeeds(reply.getNodesList());
    certificates.install(keys, reply);
    if (machine.has(ServerKind.NODE)) {
      files.write(ServerConfigs.JOIN_TOKEN, reply.getJoinToken() + "\n");
      if (state.origin() == Origin.JOIN && shared.containsSettings("backup.s3.bucket")) {
        shell.say("Checking the backup store...");
        var _ = new Preflight(shell, files).readStore(shared);
      }
    }
    return reply;
  }

  private MachineRequest.Builder request(MachineRequest.Action action, MachineToken token) {
    return MachineClient.request(action)
        .setTokenSecret(token.getSecret())
        .setAdopts(options.adopts);
  }
}
