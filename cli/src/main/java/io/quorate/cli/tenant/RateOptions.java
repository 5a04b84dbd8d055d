package io.quorate.cli.tenant;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.UsageChecks;
import io.quorate.client.admin.TenantRates;
import io.quorate.proto.admin.ApiJson;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for a tenant's rate limits. "none" restores the gateways' default. */
final class RateOptions {
  @Option(
      names = "--requests-per-second",
      paramLabel = "N",
      converter = QuotaOptions.Limit.class,
      description = "Rate limit over all gateways, or \"none\".")
  @Nullable Long requests;

  @Option(
      names = "--bytes-per-second",
      paramLabel = "SIZE",
      converter = QuotaOptions.Limit.class,
      description = "Rate limit of bodies in both directions, or \"none\".")
  @Nullable Long bytes;

  @Option(
      names = "--max-connections",
      paramLabel = "N",
      converter = QuotaOptions.Limit.class,
      description = "Limit of connections, or \"none\".")
  @Nullable Long connections;

  @Option(
      names = "--max-watches",
      paramLabel = "N",
      converter = QuotaOptions.Limit.class,
      description = "Limit of watches, or \"none\".")
  @Nullable Long watches;

  @Option(
      names = "--max-leases",
      paramLabel = "N",
      converter = QuotaOptions.Limit.class,
      description = "Limit of leases in each group, or \"none\".")
  @Nullable Long leases;

  /** The limits that were given; null if none was. */
  @Nullable TenantRates changes() {
    TenantRates rates =
        new TenantRates(requests, bytes, count(connections), count(watches), count(leases));
    return rates.equals(new TenantRates(null, null, null, null, null)) ? null : rates;
  }

  private static @Nullable Integer count(@Nullable Long limit) {
    UsageChecks.check(
        limit == null || limit <= Integer.MAX_VALUE,
        "a limit of connections, watches or leases is too large; use \"none\"");
    return limit == null ? null : limit.intValue();
  }

  /** One line for each limit, each after a line break. */
  static String text(@Nullable TenantRates rates) {
    return ApiJson.MAPPER.<JsonNode>valueToTree(rates).properties().stream()
        .map(limit -> "\n" + limit.getKey().replace('_', ' ') + ": " + limit.getValue())
        .collect(Collectors.joining());
  }

  /** One line for each limit that was given as "none", each after a line break. */
  String removedText() {
    return ApiJson.MAPPER.<JsonNode>valueToTree(changes()).properties().stream()
        .filter(limit -> limit.getValue().asLong() == 0)
        .map(limit -> "\n" + limit.getKey().replace('_', ' ') + ": none (the default applies)")
        .collect(Collectors.joining());
  }
}
