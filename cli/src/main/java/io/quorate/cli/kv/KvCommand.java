package io.quorate.cli.kv;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.bulk.ConvertCommand;
import io.quorate.cli.bulk.ExportCommand;
import io.quorate.cli.bulk.ImportCommand;
import io.quorate.cli.delivery.DeliveryCommand;
import io.quorate.cli.follow.PullCommand;
import io.quorate.cli.push.PushCommand;
import io.quorate.cli.txn.TxnCommand;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code quorate kv}: the commands on keys and values. */
@Command(
    name = "kv",
    header = "Read and write keys.",
    footer = {
      "  quorate kv put greeting hello",
      "  quorate kv get greeting",
      "  quorate kv scan --prefix users/ --limit 10",
      "  quorate kv increment visits"
    })
public final class KvCommand extends CommandGroup {
  /** Not in the annotation, so that the parser can be built with one of them. */
  public static final List<Class<?>> SUBCOMMANDS =
      List.of(
          PutCommand.class,
          GetCommand.class,
          DeleteCommand.class,
          ExpireCommand.class,
          PersistCommand.class,
          TtlCommand.class,
          ScanCommand.class,
          ListKeysCommand.class,
          HistoryCommand.class,
          ChangesCommand.class,
          DiffCommand.class,
          RollbackCommand.class,
          VersionRuleCommand.class,
          RevertCommand.class,
          RevertsCommand.class,
          CompactHistoryCommand.class,
          PurgeCommand.class,
          WatchCommand.class,
          IncrementCommand.class,
          AppendCommand.class,
          TxnCommand.class,
          PushCommand.class,
          PullCommand.class,
          DeliveryCommand.class,
          ImportCommand.class,
          ConvertCommand.class,
          ExportCommand.class);
}
