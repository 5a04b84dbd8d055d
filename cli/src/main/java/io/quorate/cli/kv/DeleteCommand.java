package io.quorate.cli.kv;

import static io.quorate.cli.ExpectedError.emptyIf;

import io.quorate.cli.CliException;
import io.quorate.cli.Confirmation;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.diff.UndoState;
import io.quorate.client.Admin;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.PrefixDeleted;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.model.watch.Positions;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate kv delete}: deletes one key, or all keys with a prefix. */
@Command(
    name = "delete",
    header = "Delete a key, or all keys with a prefix.",
    description = {
      "Deleting by prefix counts the keys by folder and asks for confirmation, which --yes skips.",
      "It deletes all of them or none, and prints the command that undoes it. Exit code 3: the key",
      "does not exist."
    },
    footer = {
      "  quorate kv delete greeting",
      "  quorate kv delete greeting --if-revision 41",
      "  quorate kv delete --prefix sessions/ --dry-run",
      "  quorate kv delete --prefix sessions/ --yes"
    })
final class DeleteCommand extends ResultCommand {
  private static final int COUNT_PAGE = 10_000;

  @Mixin KeyOption keys = new KeyOption();
  @Mixin Confirmation confirmation = new Confirmation();

  @ArgGroup(multiplicity = "1")
  Target target;

  @Option(
      names = "--if-revision",
      paramLabel = "N",
      description = "Only if the key's revision is N.")
  @Nullable Long revision;

  @Option(names = "--dry-run", description = "Count the keys without deleting them.")
  boolean dryRun;

  @Option(
      names = "--online",
      description =
          "Delete a prefix in small steps, so that even a large one does not pause the tenant.")
  boolean online;

  /** Either a key or a prefix. */
  static final class Target {
    @Parameters(paramLabel = "KEY", description = "The key.")
    @Nullable String key;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "All keys with this prefix.")
    @Nullable String prefix;
  }

  private record Deleted(long deleted) {}

  private record DeletionPlan(long deleted, List<FolderCounts.FolderCount> folders) {}

  @Override
  public Integer call() {
    String prefix = target.prefix;
    UsageChecks.check(
        prefix == null || revision == null, "--if-revision is for one key, not for a prefix");
    UsageChecks.check(prefix == null || !prefix.isEmpty(), "an empty prefix would delete all keys");
    QuorateClient client = client();
    Kv kv = client.kv();
    if (prefix == null) {
      report(deleteKey(kv, String.valueOf(target.key)));
    } else {
      deletePrefix(kv, client.admin(), prefix);
    }
    return ExitCode.OK;
  }

  private long deleteKey(Kv kv, String key) {
    byte[] bytes = keys.bytes(key);
    Condition condition =
        revision == null ? Condition.ALWAYS : new Condition.Revisions(new long[] {revision});
    boolean there = dryRun ? wouldDelete(kv, bytes, condition) : kv.delete(bytes, condition);
    if (!there) {
      throw CliException.notFound("no key " + key);
    }
    return 1;
  }

  private static boolean wouldDelete(Kv kv, byte[] key, Condition condition) {
    long present = kv.get(key).map(KeyValue::modRevision).orElse(0L);
    if (!Condition.holds(condition, present)) {
      throw ErrorCode.PRECONDITION_FAILED.error(
          "the condition does not hold: the key is "
              + (present == 0 ? "absent" : "at revision " + present));
    }
    return present != 0;
  }

  private void deletePrefix(Kv kv, Admin admin, String prefix) {
    byte[] bytes = keys.bytes(prefix);
    ScanRequest range = ScanRequest.prefix(bytes).withKeysOnly(true).withPageSize(COUNT_PAGE);
    if (dryRun) {
      FolderCounts counts = FolderCounts.of(kv.scan(range), bytes.length);
      counts.lines().forEach(shell::say);
      print(
          new DeletionPlan(counts.keys(), counts.largest()),
          plan -> "would delete " + keys(plan.deleted()));
      return;
    }
    if (!confirmation.isSkipped()) {
      Optional<FolderCounts> counts =
          ifReadable(() -> FolderCounts.of(kv.scan(range), bytes.length));
      counts.ifPresent(found -> found.lines().forEach(shell::say));
      confirmation.ask(
          shell,
          "This deletes %s with the prefix \"%s\"."
              .formatted(counts.map(found -> keys(found.keys())).orElse("all keys"), prefix),
          prefix);
    }
    // For a failure, and for steps that a retry may have followed.
    Optional<String> before =
        ifReadable(() -> Positions.of(kv.page(range, 1, null).revisions()).text());
    Consumer<String> showUndo =
        position ->
            shell.say(
                "To undo this: quorate kv revert %s --only-deleted --before %s%s"
                    .formatted(
                        keys.option("--prefix", prefix),
                        UndoState.of(shell, admin, bytes, null, position),
                        connection.arguments()));
    PrefixDeleted deleted;
    try {
      deleted = kv.deletePrefix(bytes, online);
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        before.ifPresent(showUndo);
      }
      throw e;
    }
    report(deleted.keys());
    if (deleted.keys() > 0) {
      shell.out().flush();
      before
          .map(earlier -> online ? earlier : deleted.undoPosition().orElse(earlier))
          .ifPresent(showUndo);
    }
  }

  /** Returns the result of a read; empty for a user who may only write the keys. */
  private static <T> Optional<T> ifReadable(Supplier<T> read) {
    return emptyIf(ErrorCode.PERMISSION_DENIED, read);
  }

  private void report(long count) {
    print(new Deleted(count), done -> (dryRun ? "would delete " : "deleted ") + keys(count));
  }

  private static String keys(long count) {
    return count + (count == 1 ? " key" : " keys");
  }
}
