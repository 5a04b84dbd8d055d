package io.quorate.cli.tenant;

import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ConnectionOptions;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.etcd.EtcdClientSetup;
import io.quorate.client.admin.NewTenant;
import io.quorate.client.admin.TenantRequests.CreateTenant;
import io.quorate.proto.auth.Role;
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
      "  quorate tenant create k8s --etcd --max-bytes 8GiB",
      "  quorate tenant create big --groups g3,g4"
    })
final class CreateCommand extends ResultCommand {
  @Mixin QuotaOptions quota = new QuotaOptions();

  @Parameters(paramLabel = "NAME", description = "1 to 63 of a-z, 0-9 and -.")
  String name;

  @Option(
      names = "--shards",
      paramLabel = "N",
      description = "Number of shards, a power of two (default: 16, which start in one group).")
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

  @Option(
      names = "--etcd",
      description =
          "Create a tenant with one shard for etcd's API, with a user and its credentials in ./NAME-etcd, and print the flags of etcdctl and kube-apiserver.")
  boolean etcd;

  @Option(
      names = "--no-etcd",
      description = "Keep etcd's API from serving the tenant even if it has one shard.")
  boolean noEtcd;

  @Override
  public Integer call() throws IOException {
    UsageChecks.check(
        !etcd || shards == null || shards == 1, "--etcd needs a tenant with one shard");
    UsageChecks.check(!(etcd && noEtcd), "--etcd excludes --no-etcd");
    NewTenant tenant =
        new NewTenant(
            name,
            etcd ? Integer.valueOf(1) : shards,
            groups,
            historyWindow,
            quota.over(null, null),
            first());
    if (etcd) {
      createForEtcd(tenant);
    } else {
      print(
          admin()
              .call(
                  new CreateTenant(
                      name,
                      shards,
                      groups,
                      historyWindow,
                      tenant.quota(),
                      null,
                      tenant.owner(),
                      noEtcd ? false : null)),
          made -> "made " + made.name() + " with " + made.shards() + " shards");
    }
    return ExitCode.OK;
  }

  private void createForEtcd(NewTenant tenant) throws IOException {
    ConnectionOptions.Connection staff = connect(ConnectionOptions.Audience.STAFF);
    var _ = new EtcdClientSetup(staff, null).requirePort();
    var _ = staff.client().admin().createTenant(tenant);
    shell.say(
        "made %1$s; to give it further clients: quorate etcd client USER --tenant %1$s"
            .formatted(name));
    print(
        new EtcdClientSetup(staff, name).run(EtcdClientSetup.USER, List.of(Role.WRITER.id()), null),
        EtcdClientSetup.Credentials::text);
  }

  private NewTenant.@Nullable Owner first() throws IOException {
    UsageChecks.check(
        (owner == null) == (passwordFile == null), "--owner and --password-file go together");
    return owner == null || passwordFile == null
        ? null
        : new NewTenant.Owner(owner, shell.readSecret(passwordFile));
  }
}
