package io.quorate.cli.tenant;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.PrivateFiles;
import io.quorate.cli.context.ResultCommand;
import io.quorate.client.admin.NewTenant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate tenant create}. */
@Command(
    name = "create",
    header = "Create a tenant.",
    description = {
      "The tenant is usable within about a second. With --groups, it is placed on these Raft",
      "groups, and tenants that are created later are not."
    },
    footer = {
      "  quorate tenant create acme --owner ann --password-file ann.password",
      "  quorate tenant create small --shards 1 --max-bytes 100MiB",
      "  quorate tenant create big --groups g3,g4"
    })
final class CreateCommand extends ResultCommand {
  @Mixin QuotaOptions quota = new QuotaOptions();

  @Parameters(paramLabel = "NAME", description = "1 to 63 of a-z, 0-9 and -.")
  String name;

  @Option(
      names = "--shards",
      paramLabel = "N",
      description =
          "Number of shards, a power of two (default: 16). With 1, transactions can span all keys.")
  @Nullable Integer shards;

  @Option(
      names = "--groups",
      split = ",",
      paramLabel = "GROUP",
      description = "Raft groups to dedicate to this tenant; tenants already on them stay.")
  List<String> groups = List.of();

  @Option(
      names = "--history-window",
      paramLabel = "TIME",
      description = "How far back its users can read (default: the cluster's history).")
  @Nullable String historyWindow;

  @Option(names = "--owner", paramLabel = "USER", description = "Name of its first user, an owner.")
  @Nullable String owner;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "Read the first user's password from the first line of a file.")
  @Nullable Path passwordFile;

  @Override
  public Integer call() throws IOException {
    NewTenant tenant =
        new NewTenant(name, shards, groups, historyWindow, quota.over(null, null), first());
    print(
        admin().createTenant(tenant),
        made -> "made " + made.name() + " with " + made.shards() + " shards");
    return ExitCode.OK;
  }

  private NewTenant.@Nullable Owner first() throws IOException {
    if (owner == null && passwordFile == null) {
      return null;
    }
    if (owner == null || passwordFile == null) {
      throw new CliException(ExitCode.USAGE, "--owner and --password-file go together");
    }
    return new NewTenant.Owner(owner, PrivateFiles.readSecret(passwordFile));
  }
}
