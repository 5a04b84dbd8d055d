package io.quorate.cli.follow;

import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.GatewayCommand;
import io.quorate.cli.delivery.StageOptions;
import io.quorate.cli.delivery.StagedInstance;
import io.quorate.cli.prefix.FollowOptions;
import io.quorate.cli.prefix.FollowedPrefix;
import io.quorate.cli.process.GracefulExit;
import io.quorate.cli.process.ShortCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate kv pull}: writes the keys of a prefix as files. */
@Command(
    name = "pull",
    header = "Write the keys of a prefix as files, and keep them current.",
    description = {
      "Each file is replaced atomically. The command runs after files have changed, and sees",
      "only whole transactions. If it fails, its exit code is passed on, and the next pull runs",
      "it again; with --watch, it is retried.",
      "",
      "A file is deleted with its key, but only if a pull wrote it. No file is changed if the",
      "prefix has no keys (exit code 3), a key can't be a file below DIR (1), or another file or",
      "pull is in the way (6). The pull keeps its records in DIR/.quorate."
    },
    footer = {
      "  quorate kv pull conf --prefix web/",
      "  quorate kv pull /etc/nginx/conf.d --prefix web/ --watch -- nginx -s reload",
      "  quorate kv pull conf --prefix shop/ --mode 640 --check 'jq empty $QUORATE_DIR/app.json'"
    })
public final class PullCommand extends GatewayCommand {
  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description = "The directory; it is created if necessary.")
  String directory = "";

  @Parameters(
      index = "1..*",
      paramLabel = "COMMAND",
      description = "The command to run after files have changed, with its arguments.")
  List<String> command = List.of();

  @Mixin FollowOptions follow = new FollowOptions();
  @Mixin FileOptions files = new FileOptions();
  @Mixin PullHooks hooks = new PullHooks();
  @Mixin StageOptions stages = new StageOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    UsageChecks.check(!directory.isEmpty(), "DIR is empty; the current directory is \".\"");
    UsageChecks.check(!hooks.timeout.isZero(), "--command-timeout must be positive");
    follow.check();
    stages.check(follow);
    return GracefulExit.run(ShortCommand.GRACE, this::pull);
  }

  private int pull() throws IOException, InterruptedException {
    // The lock comes first, or a slow pull could replace the newer files of another.
    try (PullWorkspace workspace = PullWorkspace.open(Path.of(directory))) {
      PulledDirectory target = new PulledDirectory(workspace, follow.folder(), files, shell::say);
      Puller puller = new Puller(workspace, target, hooks, command, shell::say);
      if (stages.isStaged()) {
        return StagedInstance.run(
            follow, stages, this::client, new PullTarget(puller, follow.folder()), shell::say);
      }
      try (FollowedPrefix states = new FollowedPrefix(follow, this::client, shell::say)) {
        if (follow.watch) {
          puller.follow(states);
        } else {
          puller.pull(states.latest());
        }
      }
    }
    return ExitCode.OK;
  }
}
