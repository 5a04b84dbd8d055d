package io.quorate.cli.apply;

import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ConnectionOptions.Audience;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.Units;
import io.quorate.client.Admin;
import io.quorate.client.QuorateClient;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.error.ErrorCode;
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
      "stays as it is. Owners can apply the file of their own tenant. `quorate export` shows",
      "the form of the files."
    },
    footer = {
      "  quorate apply -f tenants/ --dry-run",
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

  @Mixin DryRun dryRun = new DryRun();
  @Mixin Confirmation confirmation = new Confirmation();

  private record Report(boolean dryRun, List<ApplyPlanner.Step> changes) {}

  @Override
  public Integer call() throws IOException {
    DefinitionFiles files = DefinitionFiles.read(paths, shell);
    QuorateClient client = client(Audience.ANY);
    requireOwn(files, client.auth().whoami().tenant());
    List<ApplyPlanner.Step> steps =
        new ApplyPlanner(client.admin(), prunes, shell::say).plan(files);
    Report report = new Report(dryRun.isRequested(), steps);
    String plan =
        steps.stream()
            .map(
                step ->
                    step.action()
                        + " "
                        + step.target()
                        + "\n"
                        + String.join("\n", step.differences()).indent(2))
            .collect(Collectors.joining());
    String changes = Units.count(steps.size(), "change");
    if (steps.isEmpty()) {
      print(report, none -> "No changes: the cluster matches the files.");
    } else if (dryRun.isRequested()) {
      print(report, planned -> plan + changes + " would be applied. This was a dry run.");
    } else {
      shell.err().print(plan);
      confirmation.ask(shell, "This applies " + changes + ".", "apply");
      apply(client.admin(), steps);
      print(report, applied -> "Applied " + changes + ".");
      if (plan.contains("  + user ")) {
        shell.say(
            "New users can sign in after `quorate user password` or `quorate api-key create`.");
      }
    }
    return ExitCode.OK;
  }

  /** The cluster would only say that the tenant does not exist. */
  private static void requireOwn(DefinitionFiles files, String own) {
    for (var tenant : files.tenants()) {
      if (!own.equals(Principal.SYSTEM_TENANT) && !own.equals(tenant.definition().name())) {
        throw tenant.locate(
            ErrorCode.PERMISSION_DENIED.error(
                "only staff can apply the files of another tenant than their own"));
      }
    }
  }

  private void apply(Admin admin, List<ApplyPlanner.Step> steps) {
    for (int done = 0; done < steps.size(); done++) {
      ApplyPlanner.Step step = steps.get(done);
      try {
        var unused = admin.call(step.request());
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
