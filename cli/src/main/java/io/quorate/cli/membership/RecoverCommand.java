package io.quorate.cli.membership;

import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.MemberRequests.RecoverGroup;
import io.quorate.client.admin.MembershipPlan;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate cluster recover}: gives a group without a quorum new voters. */
@Command(
    name = "recover",
    header = "Recover a group that has lost its quorum permanently.",
    description = {
      "The group continues from the most up-to-date replica. Writes that existed only on the",
      "lost replicas are lost. If the group \"meta\" has no quorum either, recover it first, on",
      "a node that has a replica of it: quorate node --config FILE --recover-meta"
    },
    footer = {"  quorate cluster recover g1 --dry-run", "  quorate cluster recover g1"})
public final class RecoverCommand extends MembershipCommand {
  @Parameters(paramLabel = "GROUP", description = "The group, such as g1.")
  String group;

  @Override
  AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
    return new RecoverGroup(group, planOnly, planId);
  }

  @Override
  String warning() {
    return "Writes that only the lost replicas had are lost.";
  }

  @Override
  String word() {
    return "lose data of " + group;
  }
}
