package io.quorate.storage.service.machine;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.proto.error.ErrorCode;

/**
 * Keeps a node from handing out outdated secrets or certificates while they are replaced. The error
 * is transient, so the gateway tries another node. Pure.
 */
final class IssuerReadiness {
  private IssuerReadiness() {}

  static void require(
      MachineRequest request, MachineAuthority signer, String nodeId, CatalogView view) {
    switch (request.getAction()) {
      case STATUS, CONFIRM_SECRETS, CONFIRM_CLIENTS, CONFIRM_EXPORT -> {}
      default -> {
        if (request.getIssuerPin().isEmpty()) {
          requireCurrent(nodeId, view);
        } else if (!request.getIssuerPin().equals(signer.pin())) {
          throw ErrorCode.UNAVAILABLE.error("this node has another issuing authority; retry later");
        }
      }
    }
  }

  static void requireCurrent(String nodeId, CatalogView view) {
    if (view.getCluster().getSecrets().getPendingList().contains(nodeId)) {
      throw ErrorCode.UNAVAILABLE.error("this node is installing new secrets; retry later");
    }
  }
}
