package io.quorate.cli.membership;

import io.quorate.cli.Shell;
import io.quorate.client.Admin;
import io.quorate.client.admin.MachineRequests.ListMachines;
import io.quorate.client.admin.MemberRequests.RemoveNode;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;

/** Removes a node that has no replicas, and says what to do with its machine. */
public final class NodeRemoval {
  /** What an operator does after the removal of a machine. */
  public static final String ERASE_MACHINE =
      "Take it out of your load balancers, DNS and clients. Then stop its servers, and erase its /etc/quorate and /var/lib/quorate. This stops them:"
          + " systemctl disable --now quorate-renew.timer quorate-gateway quorate-node";

  private NodeRemoval() {}

  /** Returns the confirmation warning for the removal of a node. */
  public static String warning(String node) {
    return "This removes %s from the cluster: the other nodes reject it from then on. If init or join has set up its machine, that machine's gateway stops serving too."
        .formatted(node);
  }

  public static void run(Shell shell, Admin admin, String node) {
    boolean hasMachine = hasMachine(admin, node);
    var _ = admin.call(new RemoveNode(node));
    shell.say(node + " is removed" + (hasMachine ? ". " + ERASE_MACHINE : ""));
  }

  private static boolean hasMachine(Admin admin, String node) {
    try {
      return admin.call(new ListMachines()).stream().anyMatch(one -> one.name().equals(node));
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.NOT_FOUND) {
        return false; // The gateway is of a release without machines.
      }
      throw e;
    }
  }
}
