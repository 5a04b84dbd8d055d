package io.quorate.cli.kv;

import io.quorate.cli.CliException;
import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.EarlierVersions;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.Units;
import io.quorate.client.PurgeResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests;
import io.quorate.proto.error.QuorateException;
import java.util.List;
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
      "Deletes the earlier values of these keys, both kept ones and those in the history window.",
      "Other keys keep their history. Current values stay, so if the secret is current, first run",
      "`quorate kv rollback KEY`, or overwrite or delete the key. No rollback is possible afterwards.",
      "Backups are not changed. It needs the role owner, or without rules the right to write all",
      "keys."
    },
    footer = {"  quorate kv purge config/database", "  quorate kv purge --prefix config/ --yes"})
final class PurgeCommand extends ResultCommand {
  private static final int SHOWN_BACKUPS = 10;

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
    boolean exists = key == null ? hasCurrentKeys(client, bytes) : isCurrent(client, bytes);
    if (key == null && !exists && !mayHaveVersions(client, bytes)) {
      shell.say("warning: no key with this prefix has versions; check the prefix");
    }
    String stays =
        key == null
            ? "Current values under the prefix stay. If one is the secret, overwrite or delete it, and purge again."
            : "The key's current value stays. If that is the secret, overwrite or delete it, and purge again.";
    String rollBackFirst =
        exists
            ? " A current value stays. If that is the secret, first run `quorate kv rollback KEY`, because the purge deletes the good version."
            : "";
    dryRun.confirm(
        shell,
        confirmation,
        "This permanently deletes the earlier values of %s. Other keys keep their history, if all servers are upgraded.%s"
            .formatted(
                key == null ? RecordFormatter.prefix(bytes) : "key " + RecordFormatter.text(bytes),
                rollBackFirst),
        "purge");
    PurgeResult result = key == null ? client.kv().purgePrefix(bytes) : client.kv().purge(bytes);
    print(
        result,
        done ->
            "deleted "
                + Units.count(done.purged(), "kept version")
                + (done.compacted()
                    ? ", and compacted the history window of all keys, because not all servers are upgraded"
                    : ", and any earlier values in the history window"));
    shell.say("The old values leave the nodes' files within a day.");
    backups(client).forEach(shell::say);
    if (exists) {
      shell.say(stays);
    }
    return ExitCode.OK;
  }

  /** Rejects a key without versions, because a mistyped one would leave the secret. */
  private static boolean isCurrent(QuorateClient client, byte[] key) {
    return HistoryRow.of(client.browse(), key)
        .findFirst()
        .orElseThrow(() ->
            CliException.notFound("the key has no versions, so nothing was purged; check its name"))
        .isCurrent();
  }

  private static boolean hasCurrentKeys(QuorateClient client, byte[] prefix) {
    return client.kv().scan(ScanRequest.prefix(prefix).withKeysOnly(true).withLimit(1)).hasNext();
  }

  /** This serves only a warning, so its failure must not keep a secret from being purged. */
  private boolean mayHaveVersions(QuorateClient client, byte[] prefix) {
    try {
      return EarlierVersions.mayExist(client, prefix);
    } catch (QuorateException e) {
      shell.say(
          "No current key has this prefix, so check it. Deleted keys can't be listed: "
              + e.detail());
      return true;
    }
  }

  /** Any backup may have a purged value, as a current or a kept version. */
  private static List<String> backups(QuorateClient client) {
    String others =
        "Backups of the cluster or of a group, and the change archive, may still have them.";
    List<String> ids;
    try {
      ids =
          client.admin().call(new BackupRequests.ListBackups()).stream()
              .map(BackupInfo::backupId)
              .toList();
    } catch (QuorateException e) {
      return List.of(
          "Backups and the change archive may still have them. The backups can't be listed: "
              + e.detail());
    }
    if (ids.isEmpty()) {
      return List.of("The tenant has no backups. " + others);
    }
    return List.of(
        "They may be in %s of the tenant, which `quorate backup delete` deletes: %s%s"
            .formatted(
                Units.count(ids.size(), "backup"),
                String.join(", ", ids.subList(0, Math.min(ids.size(), SHOWN_BACKUPS))),
                ids.size() > SHOWN_BACKUPS ? ", and the older ones in `quorate backup list`" : ""),
        others);
  }
}
