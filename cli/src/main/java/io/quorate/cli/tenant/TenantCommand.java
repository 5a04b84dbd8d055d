package io.quorate.cli.tenant;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.cluster.MoveCommand;
import io.quorate.cli.cluster.WorkTable;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.Table;
import io.quorate.client.Admin;
import io.quorate.client.admin.MoveRequests.ListShards;
import io.quorate.client.admin.MoveRequests.ReserveGroups;
import io.quorate.client.admin.MoveRequests.ShardRange;
import io.quorate.client.admin.MoveRequests.ShareGroups;
import io.quorate.client.admin.TenantInfo;
import io.quorate.client.admin.TenantRequests.AcceptLoss;
import io.quorate.client.admin.TenantRequests.UpdateTenant;
import io.quorate.proto.error.ErrorCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate tenant}: manages tenants and their settings. */
@Command(
    name = "tenant",
    header = "Manage tenants, in the tenant \"system\".",
    subcommands = {CreateCommand.class, MoveCommand.OfTenant.class},
    footer = {
      "  quorate tenant create acme --owner ann --password-file ann.password",
      "  quorate tenant list",
      "  quorate tenant suspend acme"
    })
public final class TenantCommand extends CommandGroup {
  /** The history window value that means the cluster's default. */
  private static final String CLUSTERS = "cluster";

  /** The tenant that a command acts on. */
  static final class TenantArgument {
    @Parameters(paramLabel = "NAME", description = "The tenant.")
    String name;
  }

  @Command(name = "list", header = "List the tenants.", footer = "  quorate tenant list")
  void list(@Mixin ResultOptions options) {
    Table<TenantInfo> table =
        Table.of(TenantInfo.class)
            .text("TENANT", TenantInfo::name)
            .number("ID", TenantInfo::tenantId)
            .text("STATE", TenantInfo::state)
            .number("SHARDS", TenantInfo::shards)
            .text("HISTORY", TenantCommand::window)
            .text("QUOTA", tenant -> Quantities.text(tenant.quota()))
            .text("CREATED", TenantInfo::createdAt);
    options.print(table, options.admin().tenants());
  }

  @Command(name = "show", header = "Show one tenant.", footer = "  quorate tenant show acme")
  void show(@Mixin ResultOptions options, @Mixin TenantArgument tenant) {
    options.print(options.admin().tenant(tenant.name), TenantCommand::describe);
  }

  @Command(
      name = "shards",
      header = "Show which groups have a tenant's shards.",
      footer = "  quorate tenant shards acme")
  void shards(@Mixin ResultOptions options, @Mixin TenantArgument tenant) {
    Table<ShardRange> table =
        Table.of(ShardRange.class)
            .text(
                "SHARDS",
                range ->
                    range.firstShard()
                        + (range.lastShard() == range.firstShard() ? "" : "-" + range.lastShard()))
            .text("GROUP", ShardRange::group)
            .text("MOVED", ShardRange::movedAt);
    options.print(table, options.admin().call(new ListShards(tenant.name)));
  }

  @Command(
      name = "update",
      header = "Change a tenant.",
      description = {
        "The history window limits how far back the tenant's users can read; it can't exceed",
        "the cluster's. Increasing it makes older versions readable again, unless they are",
        "compacted."
      },
      footer = {
        "  quorate tenant update default --history-window 2m",
        "  quorate tenant update default --history-window cluster",
        "  quorate tenant update small --no-etcd"
      })
  void update(
      @Mixin ResultOptions options,
      @Mixin TenantArgument tenant,
      @Option(
              names = "--history-window",
              paramLabel = "TIME",
              description = "How far back its users can read, such as 90s or 2m, or \"cluster\".")
          @Nullable String historyWindow,
      @Option(
              names = "--etcd",
              negatable = true,
              description = "Whether etcd's API serves the tenant, which needs one shard.")
          @Nullable Boolean etcd) {
    UsageChecks.check(
        historyWindow != null || etcd != null, "give --history-window, --etcd or --no-etcd");
    @Nullable String window = CLUSTERS.equals(historyWindow) ? "" : historyWindow;
    options.print(
        options.admin().call(new UpdateTenant(tenant.name, window, null, null, etcd, null)),
        info ->
            info.name()
                + (window == null ? "" : " can read back: " + window(info))
                + (window != null && etcd != null ? ", and" : "")
                + (etcd == null ? "" : " has etcd's API " + (info.etcd() ? "on" : "off")));
    if (Boolean.FALSE.equals(etcd)) {
      options.awaitRevocation();
    }
  }

  @Command(
      name = "suspend",
      header = "Stop serving a tenant; its data and its leases stay.",
      footer = "  quorate tenant suspend acme")
  void suspend(@Mixin ResultOptions options, @Mixin TenantArgument tenant) {
    options.print(options.admin().suspendTenant(tenant.name), TenantCommand::state);
    options.awaitRevocation();
  }

  @Command(
      name = "resume",
      header = "Serve a suspended tenant again.",
      footer = "  quorate tenant resume acme")
  void resume(@Mixin ResultOptions options, @Mixin TenantArgument tenant) {
    options.print(options.admin().resumeTenant(tenant.name), TenantCommand::state);
  }

  @Command(
      name = "accept-loss",
      header = "Let a damaged tenant's lost shards serve without their keys.",
      description = {
        "A shard whose keys a recovery has lost does not serve. To bring the keys back,",
        "first restore a backup into a new tenant, and copy them from there afterwards."
      },
      footer = "  quorate tenant accept-loss acme")
  void acceptLoss(
      @Mixin ResultOptions options,
      @Mixin Confirmation confirmation,
      @Mixin DryRun dryRun,
      @Mixin TenantArgument tenant) {
    Admin admin = options.admin();
    String lost = admin.tenant(tenant.name).lostShards();
    if (lost == null) {
      throw ErrorCode.CONFLICT.error("tenant " + tenant.name + " has no lost shards");
    }
    dryRun.confirm(
        shell,
        confirmation,
        "Shards %s of %s will serve without their lost keys, and schedules may then delete the backups that have them."
            .formatted(lost, tenant.name),
        tenant.name);
    options.print(admin.call(new AcceptLoss(tenant.name)), TenantCommand::state);
  }

  @Command(
      name = "reserve-groups",
      header = "Reserve the groups that have a tenant's shards.",
      description =
          "Other tenants get no further shards there. Their current shards stay until you move them.",
      footer = "  quorate tenant reserve-groups acme")
  void reserveGroups(@Mixin ResultOptions options, @Mixin TenantArgument tenant) {
    options.print(
        options.admin().call(new ReserveGroups(tenant.name)),
        info -> "reserved for " + info.name() + ": " + String.join(", ", info.allowedGroups()));
  }

  @Command(
      name = "share-groups",
      header = "Lift the reservation of a tenant's dedicated groups.",
      description = "Its shards stay where they are. Other tenants can then get shards there.",
      footer = "  quorate tenant share-groups acme")
  void shareGroups(@Mixin ResultOptions options, @Mixin TenantArgument tenant) {
    options.print(
        options.admin().call(new ShareGroups(tenant.name)),
        info -> info.name() + " now shares its groups with other tenants");
  }

  @Command(
      name = "delete",
      header = "Delete a tenant with its data, users and name.",
      description = {
        "The tenant is suspended at once and can be undeleted during the grace period. After it,",
        "its data, users and name are purged."
      },
      footer = {"  quorate tenant delete acme", "  quorate tenant delete acme --grace 0s --yes"})
  void delete(
      @Mixin ResultOptions options,
      @Mixin Confirmation confirmation,
      @Mixin DryRun dryRun,
      @Mixin TenantArgument tenant,
      @Option(
              names = "--grace",
              paramLabel = "TIME",
              defaultValue = "7d",
              description = "Grace period before the purge (default: 7d).")
          String grace) {
    Admin admin = options.admin();
    if (dryRun.isRequested()) {
      var _ = admin.tenant(tenant.name); // Fails for an unknown tenant.
    }
    dryRun.confirm(
        shell,
        confirmation,
        "This suspends tenant %s, and purges its data after %s.".formatted(tenant.name, grace),
        tenant.name);
    options.print(admin.deleteTenant(tenant.name, grace), TenantCommand::state);
    options.awaitRevocation();
  }

  @Command(
      name = "undelete",
      header = "Restore a deleted tenant within its grace period.",
      footer = "  quorate tenant undelete acme")
  void undelete(@Mixin ResultOptions options, @Mixin TenantArgument tenant) {
    options.print(options.admin().undeleteTenant(tenant.name), TenantCommand::state);
  }

  @Command(
      name = "usage",
      header = "Show what a tenant stores.",
      footer = {"  quorate tenant usage acme", "  quorate tenant usage acme --history"})
  void usage(
      @Mixin ResultOptions options,
      @Mixin TenantArgument tenant,
      @Option(
              names = "--history",
              description = "Also show the size of its history, and how far back it reaches.")
          boolean history) {
    options.print(
        options.admin().tenantUsage(tenant.name),
        history ? Quantities::withHistory : Quantities::text);
  }

  @Command(
      name = "work",
      header = "Show a tenant's share of its groups' work, and its waiting time.",
      description =
          "The figures are averages over about 30 seconds. A group without a leader has none.",
      footer = "  quorate tenant work acme")
  void work(@Mixin ResultOptions options, @Mixin TenantArgument tenant) {
    options.print(WorkTable.create(), options.admin().tenantUsage(tenant.name).work());
  }

  private static String state(TenantInfo tenant) {
    String state =
        tenant.name()
            + " is "
            + tenant.state()
            + (tenant.lostShards() == null
                ? ""
                : "; a recovery has lost shards " + tenant.lostShards());
    return tenant.removedAt() == null ? state : state + "; purged at " + tenant.removedAt();
  }

  private static String describe(TenantInfo tenant) {
    return """
    tenant    %s (%s)
    state     %s
    shards    %s
    etcd API  %s
    groups    %s
    history   %s
    quota     %s
    created   %s\
    """
        .formatted(
            tenant.name(),
            tenant.tenantId(),
            state(tenant),
            tenant.shards(),
            tenant.etcd() ? "on" : "off",
            (tenant.groups().isEmpty() ? "-" : String.join(", ", tenant.groups()))
                + (tenant.allowedGroups().isEmpty()
                    ? ""
                    : "; dedicated: " + String.join(", ", tenant.allowedGroups())),
            window(tenant),
            Quantities.text(tenant.quota()),
            Objects.requireNonNullElse(tenant.createdAt(), "-"));
  }

  private static String window(TenantInfo tenant) {
    return Objects.requireNonNullElse(tenant.historyWindow(), CLUSTERS);
  }
}
