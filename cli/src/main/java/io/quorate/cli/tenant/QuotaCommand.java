package io.quorate.cli.tenant;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.CommandGroup;
import io.quorate.cli.ConditionalUpdate;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultOptions;
import io.quorate.client.Admin;
import io.quorate.client.admin.StorageQuota;
import io.quorate.client.admin.TenantInfo;
import io.quorate.client.admin.TenantRates;
import io.quorate.client.admin.TenantRequests.UpdateTenant;
import io.quorate.client.admin.TenantUsage;
import io.quorate.proto.admin.ApiJson;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate quota}: shows and sets storage quotas. */
@Command(
    name = "quota",
    header = "Show and set tenants' quotas and rate limits, in the tenant \"system\".",
    footer = {
      "  quorate quota show acme",
      "  quorate quota set acme --max-bytes 10GiB --max-keys 1000000"
    })
public final class QuotaCommand extends CommandGroup {
  @Command(
      name = "show",
      header = "Show the usage, the quota and the rate limits of a tenant.",
      footer = "  quorate quota show acme")
  void show(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "TENANT", description = "Its name.") String tenant) {
    Admin admin = options.admin();
    TenantUsage usage = admin.tenantUsage(tenant);
    TenantRates rates = admin.tenant(tenant).rates();
    ObjectNode json = ApiJson.MAPPER.valueToTree(usage);
    if (rates != null) {
      json.set("rates", ApiJson.MAPPER.valueToTree(rates));
    }
    options.print(json, _ -> Quantities.text(usage) + RateOptions.text(rates));
  }

  @Command(
      name = "set",
      header = "Set the quota and rate limits of a tenant; limits that are not given stay.",
      description = {
        "Keys, current values and kept versions count toward the quota; history does not. A tenant",
        "that has reached its quota can still read, delete and purge. It can also write values that",
        "are no larger than the current ones, except under a version rule, which keeps both."
      },
      footer = {
        "  quorate quota set acme --max-bytes 10GiB --requests-per-second 2000",
        "  quorate quota set acme --max-keys none"
      })
  void set(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "TENANT", description = "Its name.") String tenant,
      @Mixin QuotaOptions quota,
      @Mixin RateOptions rates,
      @Option(
              names = "--warn-percent",
              paramLabel = "N",
              description = "Usage in percent at which a warning is raised.")
          @Nullable Integer warnPercent) {
    boolean setsQuota = quota.maxBytes != null || quota.maxKeys != null || warnPercent != null;
    UsageChecks.check(
        setsQuota || rates.changes() != null,
        "nothing to set: give --max-bytes, --max-keys, --warn-percent or a rate limit");
    Admin admin = options.admin();
    TenantInfo changed =
        ConditionalUpdate.retried(() -> {
          if (!setsQuota) {
            return admin.call(new UpdateTenant(tenant, null, null, rates.changes()));
          }
          // The request replaces the whole quota.
          TenantInfo current = admin.tenant(tenant);
          StorageQuota next =
              Objects.requireNonNullElse(
                  quota.over(current.quota(), warnPercent), new StorageQuota(null, null, null));
          return admin.call(
              new UpdateTenant(tenant, null, next, rates.changes(), null, current.etag()));
        });
    shell.warnIfIgnored(
        changed.quota() == null && warnPercent != null,
        "--warn-percent",
        "the tenant has no storage quota");
    options.print(
        changed,
        info ->
            info.name()
                + (info.quota() == null
                    ? " has no storage quota"
                    : " may store: " + Quantities.text(info.quota()))
                + RateOptions.text(info.rates())
                + rates.removedText());
  }
}
