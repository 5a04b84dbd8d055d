package io.quorate.cli.lease;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.CommandGroup;
import io.quorate.cli.TimeSpanArgument;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.JsonOutput;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.Table;
import io.quorate.client.LeaseInfo;
import io.quorate.client.Leases;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate lease}: leases, whose keys are deleted when they expire. */
@Command(
    name = "lease",
    header = "Manage leases, which keys are attached to.",
    footer = {
      "  quorate lease grant --ttl 30s",
      "  quorate kv put workers/7 here --lease 7312",
      "  quorate lease keep-alive 7312",
      "  quorate lease revoke 7312"
    })
public final class LeaseCommand extends CommandGroup {
  /** A granted or renewed lease, in the API's JSON format. */
  private record Alive(@JsonFormat(shape = JsonFormat.Shape.STRING) long id, long ttlMs) {}

  @Command(
      name = "grant",
      header = "Grant a lease; prints its id.",
      footer = {
        "  quorate lease grant --ttl 30s",
        "  quorate lease grant --ttl 5m --id 7312",
        "  quorate lease grant --ttl 10s --scope '{lock-7}'"
      })
  void grant(
      @Mixin ResultOptions options,
      @Option(
              names = "--ttl",
              required = true,
              paramLabel = "TIME",
              converter = TimeSpanArgument.class,
              description = "Time to live without a keep-alive, such as 30s, 5m, 2h or 1d.")
          Duration ttl,
      @Option(
              names = "--id",
              paramLabel = "ID",
              description = "The id (default: chosen by the server).")
          @Nullable Long id,
      @Option(
              names = "--scope",
              paramLabel = "KEY",
              description = "Allow only keys in the same shard as KEY; renewals are then cheaper.")
          @Nullable String scope) {
    UsageChecks.check(id == null || scope == null, "--id can't be combined with --scope");
    Leases leases = options.client().leases();
    long granted =
        id != null
            ? leases.grant(ttl, id)
            : scope == null
                ? leases.grant(ttl)
                : leases.grant(ttl, scope.getBytes(StandardCharsets.UTF_8));
    options.print(new Alive(granted, ttl.toMillis()), lease -> Long.toString(lease.id()));
  }

  @Command(
      name = "keep-alive",
      header = "Renew a lease once.",
      description = "Exit code 3: the lease has expired.",
      footer = {
        "  quorate lease keep-alive 7312",
        "  while quorate lease keep-alive 7312; do sleep 10; done"
      })
  void keepAlive(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "ID", description = "The lease.") long id) {
    long ttlMs = options.client().leases().keepAlive(id);
    options.print(new Alive(id, ttlMs), lease -> "alive for " + text(lease.ttlMs()));
  }

  @Command(
      name = "revoke",
      header = "Revoke a lease, and delete its keys.",
      description = "Exit code 3: the lease has expired.",
      footer = "  quorate lease revoke 7312")
  void revoke(
      @Mixin GatewayOptions options,
      @Parameters(paramLabel = "ID", description = "The lease.") long id) {
    options.client().leases().revoke(id);
  }

  @Command(
      name = "show",
      header = "Show a lease and its keys.",
      description = "Exit code 3: the lease has expired.",
      footer = {"  quorate lease show 7312", "  quorate lease show 7312 --json"})
  void show(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "ID", description = "The lease.") long id) {
    options.print(options.client().leases().infoWithKeys(id), LeaseCommand::text);
  }

  @Command(
      name = "list",
      header = "List the leases of the tenant.",
      footer = {"  quorate lease list", "  quorate lease list -o jsonl"})
  void list(@Mixin ResultOptions options) {
    Table<LeaseInfo> table =
        Table.<LeaseInfo>of(LeaseCommand::withoutKeys)
            .text("LEASE", info -> Long.toString(info.id()))
            .text("TTL", info -> text(info.ttlMs()))
            .text("REMAINING", info -> text(info.remainingMs()));
    options.print(table, options.client().leases().list());
  }

  private static JsonNode withoutKeys(LeaseInfo info) {
    return ((ObjectNode) JsonOutput.tree(info)).without(List.of("keys", "more_keys"));
  }

  private static String text(LeaseInfo info) {
    StringBuilder text = new StringBuilder();
    text.append("%s left of %s".formatted(text(info.remainingMs()), text(info.ttlMs())));
    info.keys().forEach(key -> text.append('\n').append(RecordFormatter.text(key)));
    return text.append(info.moreKeys() ? "\n…" : "").toString();
  }

  private static String text(long ms) {
    return ms < 10_000 ? String.format(Locale.ROOT, "%.1fs", ms / 1_000.0) : ms / 1_000 + "s";
  }
}
