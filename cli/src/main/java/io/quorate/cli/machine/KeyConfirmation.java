package io.quorate.cli.machine;

import io.quorate.cli.Shell;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.model.machine.MachineProofs;
import java.io.IOException;
import java.time.Duration;

/**
 * Tells the cluster that the servers of an upgraded or adopted machine show its key. Other
 * certificates are rejected under its name from then on, so the files alone are not enough.
 */
record KeyConfirmation(Shell shell, MachineFiles files, Machine machine) {
  /** A server loads new files within a few seconds. */
  private static final Duration LOAD_WAIT = Duration.ofSeconds(20);

  /** Confirms it if that is true; otherwise the next run of the timer tries again. */
  void send(MachineClient client) throws IOException, InterruptedException {
    ServerUnits units = new ServerUnits(files, machine);
    for (ServerKind server : machine.servers().keySet()) {
      if (new ServerCertificates(files, machine)
          .find(server)
          .filter(MachineProofs::isIn)
          .isEmpty()) {
        postpone("a storage node of an earlier release has issued its certificates");
        return;
      }
      if (!ServerUnits.isActive(server)
          || !Poll.until(LOAD_WAIT, () -> units.readiness(server).contains("[+] machine_key"))) {
        postpone("its " + server + " does not run with this release and its new certificate");
        return;
      }
    }
    if (!client
        .call(MachineClient.request(MachineRequest.Action.STATUS).setShowsKey(true))
        .getAdmittedByKey()) {
      postpone("not all storage nodes are upgraded");
    }
  }

  private void postpone(String reason) {
    shell.say("This machine is not admitted by its key yet, because " + reason + ".");
  }
}
