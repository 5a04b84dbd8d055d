package io.quorate.storage.control.admin.machine;

import io.quorate.internal.v1.MachineChange;
import io.quorate.internal.v1.MachineChanged;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.MachineTokenRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.machine.MachineTokens;
import io.quorate.storage.control.admin.transaction.AdminErrors;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Applies the changes of machines and their tokens. Pure. */
public final class MachineChanges {
  static final int MAX_MACHINES = 1_000;
  private static final int MAX_NAMED_GATEWAYS = 16;

  private MachineChanges() {}

  public static MachineChanged apply(MachineChange change, CatalogTransaction catalog) {
    MachineChanged.Builder result = MachineChanged.newBuilder();
    switch (change.getChangeCase()) {
      case CREATE_TOKEN -> result.setToken(createToken(change.getCreateToken(), catalog));
      case REVOKE_TOKEN -> {
        catalog.describe("machine_token.revoke", "machine-token/" + change.getRevokeToken());
        result.setToken(new MachineTokenRules(catalog).revoke(change.getRevokeToken()));
      }
      case REMOVE -> {
        catalog.describe("machine.remove", "machine/" + change.getRemove());
        result.setMachine(
            new MachineRemoval(catalog)
                .remove(List.of(change.getRemove()), change.getDownNodesList())
                .get(0));
      }
      case REQUEST ->
          new MachineAdmission(change.getRequest(), change.getCertificateLifetimeMs(), catalog)
              .decide(result);
      case END_GROWTH -> {
        catalog.describe(AuditLog.NO_LINE, "cluster");
        catalog.put(CatalogKeys.CLUSTER, catalog.cluster().toBuilder().setGrowing(false).build());
      }
      case CHANGE_NOT_SET -> throw AdminErrors.unknownChange();
    }
    return result.addAllGateways(gateways(catalog)).build();
  }

  private static MachineTokenRecord createToken(
      MachineChange.NewToken request, CatalogTransaction catalog) {
    catalog.describe(
        "machine_token.create", "machine-token/" + MachineTokens.id(request.getDigest()));
    if (gateways(catalog).isEmpty()) {
      throw AdminErrors.conflict(
          "no machine with a gateway is registered; run quorate init --adopt on a machine with a node and a gateway");
    }
    return new MachineTokenRules(catalog).create(request);
  }

  /** Those that have renewed last come first, since they are the likeliest to exist. */
  private static List<String> gateways(CatalogTransaction catalog) {
    return catalog.listWritten(CatalogKeys.MACHINES, MachineRecord.parser()).stream()
        .sorted(Comparator.comparingLong(MachineRecord::getCertificatesExpireAtMs).reversed())
        .flatMap(machine ->
            Stream.of(new MachineMoves(catalog).gateway(machine), machine.getGatewayAddress()))
        .filter(address -> !address.isEmpty())
        .distinct()
        .limit(MAX_NAMED_GATEWAYS)
        .toList();
  }
}
