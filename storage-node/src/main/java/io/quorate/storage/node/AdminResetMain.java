package io.quorate.storage.node;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.model.access.Principal;
import io.quorate.model.secret.Passwords;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.TlsFileException;
import io.quorate.runtime.discovery.DiscoveryReport;
import io.quorate.runtime.discovery.FixedAddress;
import io.quorate.runtime.discovery.ProbedAddress;
import io.quorate.storage.cluster.client.LeaderSearch;
import io.quorate.storage.cluster.client.PeerClient;
import io.quorate.storage.platform.config.NodeAccess;
import io.quorate.storage.platform.config.NodeConfigFile;
import io.vertx.core.Vertx;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Entry point of {@code quorate node --config FILE --reset-admin USER}. It calls the running
 * cluster's internal service with a node's credentials, so it needs no session, and it does not
 * open the data directory. Exits with 2 for invalid arguments or settings, and with 1 for other
 * failures.
 */
public final class AdminResetMain {
  private static final int FAILED = 1;
  private static final int INVALID_USAGE = 2;
  private static final Duration RETRY_FOR = Duration.ofSeconds(30);

  private AdminResetMain() {}

  public static void main(String[] args) throws InterruptedException {
    Locale.setDefault(Locale.ROOT);
    // The log goes to System.out, but the password must be the only output.
    PrintStream out = System.out;
    System.setOut(System.err);
    System.exit(run(List.of(args), System.getenv(), out, System.err));
  }

  static int run(
      List<String> args, Map<String, String> environment, PrintStream out, PrintStream err)
      throws InterruptedException {
    List<String> words =
        args.stream()
            .flatMap(arg -> arg.startsWith("--") ? Stream.of(arg.split("=", 2)) : Stream.of(arg))
            .toList();
    if (words.size() != 4
        || !words.get(0).equals("--config")
        || !words.get(2).equals("--reset-admin")) {
      err.println("usage: quorate node --config FILE --reset-admin USER");
      return INVALID_USAGE;
    }
    String username = words.get(3);
    try {
      out.println(reset(NodeConfigFile.readAccess(Path.of(words.get(1)), environment), username));
    } catch (ConfigException | TlsFileException e) {
      err.println("error: " + e.getMessage());
      return INVALID_USAGE;
    } catch (QuorateException e) {
      err.println(
          "error: "
              + e.detail()
              + (e.code() == ErrorCode.UNAUTHENTICATED
                  ? "; use the cluster secret and the certificate of a running node"
                  : ""));
      return FAILED;
    }
    if (out.checkError()) {
      err.println("error: the new password could not be printed; run the command again");
      return FAILED;
    }
    err.println(
        "This is a one-time password. Sign in with it to choose a new one: quorate login URL --tenant system --user "
            + username);
    return 0;
  }

  /** Resets the user, and returns the one-time password. */
  static String reset(NodeAccess node, String username) throws InterruptedException {
    String password = Passwords.oneTime();
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.getActorBuilder().setTenant(Principal.SYSTEM_TENANT).setSubject("node/" + node.nodeId());
    change
        .getIdentityBuilder()
        .setTenant(Principal.SYSTEM_TENANT)
        .getResetAdminBuilder()
        .setUsername(username)
        .setPasswordHash(Passwords.hash(password));
    Vertx vertx = DiscoveryReport.newVertx();
    try {
      PeerClient client = NetworkWiring.commandClient(vertx, node);
      List<HostPort> addresses = new ArrayList<>(node.addresses());
      addresses.addAll(
          ofOneCluster(
              node.clusterName(),
              DiscoveryReport.collect(
                      vertx,
                      Stream.concat(
                              node.sources().stream(),
                              Stream.of(new FixedAddress(addresses.get(0))))
                          .toList(),
                      client::status)
                  .nodes()));
      new LeaderSearch(vertx, client, addresses).submit(change.build(), RETRY_FOR);
      return password;
    } finally {
      vertx.close();
    }
  }

  /** A stale record can lead to an earlier installation with the same name and secret. */
  static List<HostPort> ofOneCluster(String clusterName, List<ProbedAddress> probed) {
    List<ProbedAddress> named =
        probed.stream().filter(found -> found.mayBeOf(clusterName)).toList();
    if (named.stream()
            .flatMap(found -> found.status().stream())
            .map(NodeStatus::getClusterId)
            .filter(id -> !id.isEmpty())
            .distinct()
            .count()
        > 1) {
      throw ErrorCode.CONFLICT.error(
          "the discovered nodes belong to several clusters; list them with --discover, and remove the addresses of the others");
    }
    return named.stream().map(ProbedAddress::address).toList();
  }
}
