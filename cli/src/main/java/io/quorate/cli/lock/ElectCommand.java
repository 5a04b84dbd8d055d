package io.quorate.cli.lock;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.GatewayCommand;
import io.quorate.cli.output.JsonOutput;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.process.ProgramOptions;
import io.quorate.client.Elections;
import io.quorate.client.Leader;
import io.quorate.client.Leadership;
import io.quorate.client.Observation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate elect}: campaigns for leadership, or observes it. */
@Command(
    name = "elect",
    header = "Campaign in a leader election, and run a command while leading.",
    description = {
      "VALUE is proclaimed while leading, for instance the address of this instance. The",
      "command gets QUORATE_FENCING_TOKEN, QUORATE_KEY and QUORATE_LEASE in its environment,",
      "and its exit code is passed on. Before the leadership is released, and when it is lost,",
      "all processes that the command started are ended, except daemons with a session of",
      "their own (setsid).",
      "",
      "Without a command, prints the fencing token and leads until Ctrl-C. Exit code 6: not",
      "elected in time. Exit code 5: the leadership was lost. Exit code 3: --show found no",
      "leader."
    },
    footer = {
      "  quorate elect scheduler 10.0.0.7:80 -- ./scheduler",
      "  quorate elect scheduler 10.0.0.7:80 --ttl 5s --wait 1m",
      "  quorate elect scheduler --listen",
      "  quorate elect scheduler --show"
    })
public final class ElectCommand extends GatewayCommand {
  @Mixin LockOptions time = new LockOptions();
  @Mixin ProgramOptions program = new ProgramOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The election.")
  String name = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "The value to proclaim.")
  @Nullable String value;

  @Parameters(
      index = "2..*",
      paramLabel = "COMMAND",
      description = "The command to run, with its arguments.")
  List<String> command = List.of();

  @Option(names = "--listen", description = "Print each leader and its value, until Ctrl-C.")
  boolean listen;

  @Option(names = "--show", description = "Show the current leader.")
  boolean show;

  @Option(
      names = "--json",
      description = "With --listen and --show: print JSON, one leader a line.")
  boolean json;

  @Option(names = "--count", paramLabel = "N", description = "With --listen: exit after N leaders.")
  long count;

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean isReader = listen || show;
    UsageChecks.check(
        isReader == (value == null) && !(listen && show), "give one of VALUE, --listen and --show");
    UsageChecks.check("--count", count, 0, Long.MAX_VALUE);
    Elections elections = client().elections();
    if (listen) {
      return listen(elections);
    } else if (show) {
      Optional<Leader> leader = elections.leader(name);
      leader.ifPresent(this::print);
      return leader.isPresent() ? ExitCode.OK : ExitCode.NOT_FOUND;
    }
    return GuardedCommand.run(shell, () -> campaign(elections), command, program);
  }

  private Leadership campaign(Elections elections) {
    byte[] proclaimed = String.valueOf(value).getBytes(StandardCharsets.UTF_8);
    return elections
        .campaign(name, proclaimed, time.ttl, time.wait)
        .orElseThrow(() ->
            CliException.conflict(
                "another candidate leads \"%s\"; see: quorate elect %1$s --show".formatted(name)));
  }

  private int listen(Elections elections) {
    try (Observation observed = elections.observe(name)) {
      // Stop when stdout is closed, for example by `head`.
      for (long shown = 0; (count == 0 || shown < count) && !shell.out().checkError(); shown++) {
        Optional<Leader> leader = observed.next();
        if (leader.isPresent()) {
          print(leader.get());
        } else {
          shell.out().println(json ? "{}" : "nobody leads");
        }
      }
    }
    return ExitCode.OK;
  }

  private void print(Leader leader) {
    shell
        .out()
        .println(
            json
                ? JsonOutput.tree(leader)
                : leader.fencingToken() + "  " + RecordFormatter.shortText(leader.value()));
    shell.out().flush();
  }
}
