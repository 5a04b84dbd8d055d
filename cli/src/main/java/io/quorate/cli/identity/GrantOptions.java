package io.quorate.cli.identity;

import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.delivery.DeliveryKeys;
import io.quorate.cli.prefix.FollowOptions;
import io.quorate.client.admin.GrantInfo;
import io.quorate.proto.queue.QueueName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** Options that define the grants of a role. */
final class GrantOptions {
  @Option(
      names = "--read",
      paramLabel = "PREFIX",
      description =
          "Grant reads of keys with this prefix, which has no wildcards. Can be repeated.")
  List<String> read = new ArrayList<>();

  @Option(
      names = "--write",
      paramLabel = "PREFIX",
      description = "Grant writes, but not reads, of keys with this prefix.")
  List<String> write = new ArrayList<>();

  @Option(names = "--read-all", description = "Grant reads of all keys.")
  boolean readsAll;

  @Option(names = "--write-all", description = "Grant writes of all keys.")
  boolean writesAll;

  @Option(
      names = "--read-range",
      arity = "2",
      paramLabel = "KEY",
      description = "Grant reads from the first KEY (inclusive) to the second (exclusive).")
  List<String> readRange = new ArrayList<>();

  @Option(
      names = "--write-range",
      arity = "2",
      paramLabel = "KEY",
      description = "Grant writes from the first KEY (inclusive) to the second (exclusive).")
  List<String> writeRange = new ArrayList<>();

  @Option(
      names = "--read-from",
      paramLabel = "KEY",
      description = "Grant reads of KEY and all later keys.")
  List<String> readFrom = new ArrayList<>();

  @Option(
      names = "--read-below",
      paramLabel = "KEY",
      description = "Grant reads of all keys before KEY.")
  List<String> readBelow = new ArrayList<>();

  @Option(
      names = "--write-from",
      paramLabel = "KEY",
      description = "Grant writes of KEY and all later keys.")
  List<String> writeFrom = new ArrayList<>();

  @Option(
      names = "--write-below",
      paramLabel = "KEY",
      description = "Grant writes of all keys before KEY.")
  List<String> writeBelow = new ArrayList<>();

  @Option(names = "--lock", paramLabel = "NAME", description = "Grant the use of this lock.")
  List<String> locks = new ArrayList<>();

  @Option(
      names = "--election",
      paramLabel = "NAME",
      description = "Grant taking part in this election.")
  List<String> elections = new ArrayList<>();

  @Option(
      names = "--delivery",
      paramLabel = "PREFIX",
      description = "Grant taking part in this prefix's delivery in stages.")
  List<String> deliveries = new ArrayList<>();

  List<GrantInfo> grants(Shell shell) {
    List<GrantInfo> grants = new ArrayList<>();
    for (String prefix : read) {
      grants.add(GrantInfo.ofPrefix(true, write.contains(prefix), bytes(prefix)));
    }
    for (String prefix : write) {
      if (!read.contains(prefix)) {
        grants.add(GrantInfo.ofPrefix(false, true, bytes(prefix)));
      }
    }
    grants.addAll(ranges(true, readRange, readFrom, readBelow));
    grants.addAll(ranges(false, writeRange, writeFrom, writeBelow));
    for (String prefix : deliveries) {
      DeliveryKeys keys = new DeliveryKeys(FollowOptions.folder(prefix));
      grants.add(GrantInfo.ofPrefix(true, true, bytes(keys.folder())));
    }
    locks.forEach(name -> grants.add(ofQueue(QueueName.Kind.LOCK, name)));
    elections.forEach(name -> grants.add(ofQueue(QueueName.Kind.ELECTION, name)));
    for (GrantInfo grant : grants) {
      GrantWarning.of(grant, grant.read() ? "--read-all" : "--write-all")
          .ifPresent(warning -> shell.say("warning: " + warning));
    }
    if (readsAll || writesAll) {
      grants.add(GrantInfo.ofPrefix(readsAll, writesAll, new byte[0]));
    }
    UsageChecks.check(
        !grants.isEmpty(),
        "a role needs a grant: --read, --write, --read-all, --write-all, --read-range, --write-range, --lock, --election or --delivery");
    return grants;
  }

  private static List<GrantInfo> ranges(
      boolean reads, List<String> bounds, List<String> starts, List<String> ends) {
    String option = reads ? "--read" : "--write";
    UsageChecks.check(
        !bounds.contains(""),
        "a bound of %s-range is empty; if you mean an open range, use %s-from, %s-below or %s-all"
            .formatted(option, option, option, option));
    List<GrantInfo> grants = new ArrayList<>();
    for (int i = 0; i + 1 < bounds.size(); i += 2) {
      grants.add(new GrantInfo(reads, !reads, bytes(bounds.get(i)), bytes(bounds.get(i + 1))));
    }
    starts.forEach(start -> grants.add(new GrantInfo(reads, !reads, bytes(start), new byte[0])));
    ends.forEach(end -> grants.add(new GrantInfo(reads, !reads, new byte[0], bytes(end))));
    return grants;
  }

  private static GrantInfo ofQueue(QueueName.Kind kind, String name) {
    return GrantInfo.ofPrefix(true, true, new QueueName(kind, bytes(name)).prefix());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
