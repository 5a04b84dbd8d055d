package io.quorate.cli.main;

import io.quorate.cli.CliException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code quorate node} and {@code quorate gateway}: stubs that only provide the help text. The
 * launcher starts these processes itself, because their JVM flags must be set at startup.
 */
abstract sealed class ServerCommand implements Callable<Integer> {
  @Spec CommandSpec spec;

  @Option(
      names = "--config",
      required = true,
      paramLabel = "FILE",
      description =
          "The YAML file. Environment variables override it: QUORATE_RAFT_HISTORY_MS sets"
              + " raft.history_ms.")
  Path config;

  @Option(
      names = "--discover",
      description =
          "Do not start the server. List the addresses that its configuration finds, and the node at each. No cluster is needed.")
  boolean discover;

  @Override
  public Integer call() {
    throw CliException.usage(
        "start a server with the launcher, and put --config first: quorate %s --config %s"
            .formatted(spec.name(), config));
  }

  @Command(
      name = "node",
      header = "Run one storage node from a configuration file.",
      footer = {
        "  quorate node --config data/n1/config.yaml",
        "  quorate node --config data/n1/config.yaml --reset-admin admin"
      })
  static final class Node extends ServerCommand {
    @Option(
        names = "--recover-meta",
        description = {
          "Do not start the node. After a confirmation, make it the only member of group meta at its",
          "next start. Use only when the quorum is lost permanently."
        })
    boolean recoverMeta;

    @Option(
        names = "--reset-admin",
        paramLabel = "USER",
        description =
            "Do not start the node. Enable a user of the tenant system, give it the role admin, and print its one-time password. The cluster must be running.")
    @Nullable String resetAdmin;

    @Option(
        names = "--found",
        description =
            "Do not start the node. Let the running, empty node found a new cluster, although its nodes may have had one before. Use only to give up all data.")
    boolean found;

    @Option(
        names = "--found-without",
        paramLabel = "NODES",
        description =
            "As --found, but without these peers, such as n4,n5, or without these discovered addresses. Use only if they have no data.")
    @Nullable String foundWithout;
  }

  @Command(
      name = "gateway",
      header = "Run one gateway from a configuration file.",
      footer = "  quorate gateway --config data/gateway/config.yaml")
  static final class Gateway extends ServerCommand {}
}
