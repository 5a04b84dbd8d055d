package io.quorate.storage.control.admin.topology;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.CreateGroupRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import java.util.Set;

/**
 * Creates a data group in a running cluster. Its voters bootstrap its Raft log themselves, as in a
 * new cluster. Pure.
 */
public final class GroupCreation {
  private GroupCreation() {}

  public static GroupRecord apply(CreateGroupRequest request, CatalogTransaction catalog) {
    catalog.describe("group.create", "group");
    AutopilotRules.requireOn(request.getAutopilotReason(), catalog);
    List<GroupRecord> groups = catalog.groups();
    if (groups.size() >= CatalogTransaction.MAX_GROUPS) {
      throw conflict(
          "the cluster has reached its limit of " + CatalogTransaction.MAX_GROUPS + " groups");
    }
    int number = groups.size(); // the count includes meta, which has no number
    Set<String> removed = Set.copyOf(catalog.cluster().getRemovedGroupsList());
    while (removed.contains("g" + number)
        || catalog.getBytes(CatalogKeys.group("g" + number)).isPresent()) {
      number++;
    }
    String groupId = "g" + number;
    catalog.audit().setTarget("group/" + groupId);
    NodeChanges.requireMembers(
        WantedMembers.newBuilder().addAllVoters(request.getVotersList()).build(), catalog);
    GroupRecord group =
        GroupRecord.newBuilder()
            .setGroupId(groupId)
            .addAllReplicas(request.getVotersList())
            .build();
    catalog.put(group);
    var _ = CatalogNumbers.nextEpoch(catalog);
    return group;
  }
}
