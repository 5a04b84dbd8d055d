package io.quorate.cli.kv;

import io.quorate.cli.CliException;
import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.Units;
import io.quorate.client.PurgeResult;
import io.quorate.client.QuorateClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate kv purge}: deletes the earlier versions of a key or a prefix. */
@Command(
    name = "purge",
    header = "Delete the earlier versions of a key, such as a leaked secret.",
    description = {
      "Deletes the versions that rules have kept of these keys, and compacts the history window of",
      "the whole tenant. Current values stay, so first overwrite or delete the key. Backups are",
      "not changed. It needs the role owner, or without rules the right to write all keys."
    },
    footer = {"  quorate kv purge config/database", "  quorate kv purge --prefix config/ --yes"})
final class PurgeCommand extends ResultCommand {
  @Mixin KeyOption keys = new KeyOption();
  @Mixin Confirmation confirmation = new Confirmation();
  @Mixin DryRun dryRun = new DryRun();

  @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
  @Nullable String key;

  @Option(names = "--prefix", paramLabel = "PREFIX", description = "All keys with this prefix.")
  @Nullable String prefix;

  @Override
  public Integer call() {
    String named = key == null ? prefix : key;
    if (named == null || (key != null && prefix != null)) {
      throw CliException.usage("give either KEY or --prefix");
    }
    UsageChecks.check(
        !named.isEmpty(), "the key or prefix is empty; `quorate kv compact` purges all keys");
    byte[] bytes = keys.bytes(named);
    QuorateClient client = client();
    boolean exists = false;
    if (key != null) {
      // A mistyped key would leave the secret, and end the history window for nothing.
      exists =
          HistoryRow.of(client.browse(), bytes)
              .findFirst()
              .orElseThrow(
                  () ->
                      CliException.notFound(
                          "the key has no versions, so nothing was purged; check its name"))
              .isCurrent();
    } else if (dryRun.isRequested()) {
      var unused = client.auth().whoami(); // Fails without a gateway or a valid session.
    }
    dryRun.confirm(
        shell,
        confirmation,
        "This deletes the kept versions of %s, and ends the history window of all keys of the tenant."
            .formatted(
                key == null ? RecordFormatter.prefix(bytes) : "key " + RecordFormatter.text(bytes)),
        "purge");
    PurgeResult result = key == null ? client.kv().purgePrefix(bytes) : client.kv().purge(bytes);
    print(
        result,
        done ->
            "deleted "
                + Units.count(done.purged(), "kept version")
                + ", and compacted the history window");
    shell.say("The old values leave the nodes' files within a day, and stay in backups.");
    if (exists) {
      shell.say(
          "The key's current value stays. If that is the secret, overwrite or delete it, and purge again.");
    }
    return ExitCode.OK;
  }
}
