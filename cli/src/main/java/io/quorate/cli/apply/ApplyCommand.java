package io.quorate.cli.apply;

import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ConnectionOptions.Audience;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.Units;
import io.quorate.client.QuorateClient;
import io.quorate.proto.bytes.ControlCharacters;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate apply}: makes tenants and issuers match YAML files. */
@Command(
    name = "apply",
    header = "Make tenants, their users and roles, and issuers match YAML files.",
    description = {
      "It shows the differences, and asks before it changes anything. Each tenant is changed",
      "atomically, and a second run completes an interrupted one. A section that a file omits",
      "stays as it is, and only `disabled: false` enables a user. Owners can apply the file of",
      "their own tenant. `quorate export` shows the form of the files."
    },
    footer = {
      "  quorate apply -f tenants/ --dry-run",
      "  quorate apply -f tenants/ --prune --exit-code",
      "  quorate apply -f shop.yaml --prune --yes"
    })
public final class ApplyCommand extends ResultCommand {
  @Option(
      names = {"-f", "--file"},
      paramLabel = "PATH",
      required = true,
      arity = "1..*",
      description = "A YAML file, a directory of them, or - for standard input.")
  List<Path> paths = new ArrayList<>();

  @Option(
      names = "--prune",
      description =
          "Delete the users, roles, schedules and issuers that the files' sections lack. Tenants and keys are never deleted.")
  boolean prunes;

  @Option(
      names = "--exit-code",
      description = "Do a dry run, and exit with 9 if the cluster differs from the files.")
  boolean reportsDrift;

  @Mixin DryRun dryRun = new DryRun();
  @Mixin Confirmation confirmation = new Confirmation();

  private record Report(boolean dryRun, List<ApplyPlanner.Step> changes) {}

  @Override
  public Integer call() throws IOException {
    DefinitionFiles files = DefinitionFiles.read(paths, shell);
    files.warnings().forEach(warning -> shell.say("warning: " + warning));
    QuorateClient client = client(Audience.ANY);
    ApplyPlanner planner = new ApplyPlanner(client, prunes, shell::say);
    List<ApplyPlanner.Step> steps = planner.plan(files, client.auth().whoami().tenant());
    Report report = new Report(dryRun.isRequested() || reportsDrift, steps);
    String plan =
        steps.stream()
            .map(step ->
                step.action()
                    + " "
                    + step.target()
                    + "\n"
                    + step.differences().stream()
                        .map(ControlCharacters::escape)
                        .collect(Collectors.joining("\n"))
                        .indent(2))
            .collect(Collectors.joining());
    String changes = Units.count(steps.size(), "change");
    if (steps.isEmpty()) {
      print(report, none -> "No changes: the cluster matches the files.");
    } else if (report.dryRun()) {
      print(
          report,
          planned ->
              plan + planner.deletions() + changes + " would be applied. This was a dry run.");
    } else {
      shell
          .err()
          .print(plan + (confirmation.isSkipped() ? planner.deletions().strip().indent(0) : ""));
      confirmation.ask(shell, planner.deletions() + "This applies " + changes + ".", "apply");
      apply(steps);
      print(report, applied -> "Applied " + changes + ".");
      if (planner.createsUsers()) {
        shell.say(
            "New users can sign in after `quorate user password` or `quorate api-key create`.");
      }
      awaitRevocation();
    }
    return reportsDrift && !steps.isEmpty() ? ExitCode.DIFFERENT : ExitCode.OK;
  }

  private void apply(List<ApplyPlanner.Step> steps) {
    for (int done = 0; done < steps.size(); done++) {
      ApplyPlanner.Step step = steps.get(done);
      try {
        step.write().run();
      } catch (QuorateException e) {
        shell.say(
            "stopped at %s, after %s of %s; the same command applies the rest"
                .formatted(step.target(), done, Units.count(steps.size(), "change")));
        throw e;
      }
      shell.say(step.action() + "d " + step.target());
    }
  }
}
