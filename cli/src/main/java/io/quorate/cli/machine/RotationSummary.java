package io.quorate.cli.machine;

import io.quorate.cli.Shell;
import io.quorate.internal.v1.SecretsRecord;
import io.quorate.internal.v1.SecretsStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Says what a replacement of the secrets has done, and what it leaves to the operator. */
record RotationSummary(Shell shell, MachineFiles files, SecretsStatus status) {

  /**
   * Prints it.
   *
   * @param clientsTrustOld whether clients still have an old root
   * @param recoveryFile the one that the command has saved
   */
  void print(boolean clientsTrustOld, Optional<Path> recoveryFile) {
    SecretsRecord record = status.getRecord();
    String expelled = String.join(", ", record.getExpelledList());
    shell.say(
        "\nThe secrets are replaced"
            + (expelled.isEmpty() ? "." : ", and the cluster has expelled " + expelled + "."));
    status.getWarning().lines().forEach(line -> shell.say("warning: " + line));
    if (record.getPendingCount() > 0) {
      shell.say(
          "warning: these machines are shut out until they run quorate machine renew, which their timer does after a start: "
              + String.join(", ", record.getPendingList()));
    }
    shell.say("\nCheck that you know these credentials of the last 30 days:");
    status.getRecentCredentialsList().forEach(line -> shell.say("  " + line));
    shell.say("\nThese steps remain:");
    step(signInAdvice(record, files.path(FirstMachine.PASSWORD)));
    step(
        recoveryFile
            .map(RecoveryFile::advice)
            .orElse(
                "Save a new recovery file if health asks for one: quorate machine recovery-file"));
    if (clientsTrustOld) {
      step(
          "Give " + files.authorities() + " to the clients again, so that they drop the old root.");
    }
    step(
        "Check that quorate backup list shows a new backup. The cluster starts one if it has a schedule.");
    step("Issue the certificates of clients that call the nodes directly again, if you have any.");
    if (!expelled.isEmpty()) {
      step(
          "Take %s out of your load balancers, DNS and clients, and out of the gateways' etcd.advertise_urls."
              .formatted(expelled));
    }
    step(
        "After a leak, replace the backup store's credentials, Consul's token, and what clients have sent to the affected machines; see \"After a leak\" in docs/operating/ACCESS.md.");
  }

  /** The job ends all sessions, and may reset passwords. */
  static String signInAdvice(SecretsRecord record, Path passwordFile) {
    List<String> staff =
        record.getResetUsersList().stream().filter(user -> user.startsWith("system/")).toList();
    return "Sign in again."
        + (staff.isEmpty()
            ? ""
            : " Save the new password of %s, which is in %s on the machine that has begun the job."
                .formatted(String.join(", ", staff), passwordFile))
        + (record.getResetUsersList().contains("default/admin")
            ? " Give default/admin a new password: quorate user password admin --tenant default"
            : "");
  }

  private void step(String text) {
    shell.say("  * " + text);
  }
}
