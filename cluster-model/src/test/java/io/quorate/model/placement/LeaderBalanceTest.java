package io.quorate.model.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.placement.LeaderBalance.LocalGroup;
import io.quorate.model.placement.LeaderBalance.Transfer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LeaderBalanceTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3");

  @Test
  void aNodeThatCameBackGetsItsGroupsFirst() {
    List<LocalGroup> groups =
        List.of(led("g1", "n2", "n2"), led("g2", "n2", "n1"), led("g3", "n2", "n2"));
    assertThat(LeaderBalance.next("n2", groups, Map.of(), false))
        .contains(new Transfer(groups.get(1), "n1"));
  }

  @Test
  void aNearlyBalancedClusterIsLeftAlone() {
    List<LocalGroup> groups =
        List.of(led("g1", "n2", "n1"), led("g2", "n2", "n1"), led("g3", "n1", "n1"));
    assertThat(LeaderBalance.next("n2", groups.subList(1, 3), Map.of(), false)).isEmpty();
    assertThat(LeaderBalance.next("n1", groups, Map.of(), false)).isEmpty();
  }

  @Test
  void aGroupThatMayNotMoveStays() {
    LocalGroup settling = new LocalGroup("g1", "n2", Set.of(), "n1");
    assertThat(LeaderBalance.next("n2", List.of(settling, settling, settling), Map.of(), false))
        .isEmpty();
  }

  @Test
  void aNodeThatGetsCopiesLeadsNoMoreGroups() {
    WantedMembers before = members("g1", "n1", "n2");
    WantedMembers wanted = members("g1", "n1", "n4");
    CatalogView.Builder view =
        CatalogView.newBuilder()
            .addGroups(
                GroupRecord.newBuilder()
                    .setGroupId("g1")
                    .setChange(GroupChange.newBuilder().setBefore(before).setWanted(wanted)))
            .addGroups(GroupRecord.newBuilder().setGroupId("g2").addReplicas("n2"));
    assertThat(LeaderBalance.joining(view.build())).containsExactly("n4");
    view.getGroupsBuilder(0).clearChange().addReplicas("n1").addReplicas("n4");
    assertThat(LeaderBalance.joining(view.build())).isEmpty();
    view.addJobs(JobRecord.newBuilder().addSteps(members("g2", "n2", "n5")));
    assertThat(LeaderBalance.joining(view.build())).containsExactly("n5");
  }

  private static WantedMembers members(String groupId, String... voters) {
    return WantedMembers.newBuilder().setGroupId(groupId).addAllVoters(List.of(voters)).build();
  }

  @Test
  void aNodeInMaintenanceHandsEverythingOver() {
    List<LocalGroup> groups =
        List.of(led("g1", "n1", "n1"), led("g2", "n2", "n2"), led("g3", "n2", "n2"));
    assertThat(LeaderBalance.next("n1", groups, Map.of(), true))
        .contains(new Transfer(groups.get(0), "n3"));
  }

  @Test
  void fromAnyStartTransfersEndAndLeadersAreEven() {
    for (long seed = 1; seed <= 200; seed++) {
      Random random = new Random(seed);
      List<LocalGroup> groups = new ArrayList<>();
      for (int i = 0; i < 1 + random.nextInt(20); i++) {
        groups.add(led("g" + i, any(random), any(random)));
      }
      int transfers = 0;
      for (int i = 0; i < groups.size() * NODES.size(); i++) {
        int now = i;
        String turn =
            NODES.stream()
                .filter(node -> LeaderBalance.ownsSlot(node, NODES, now))
                .findFirst()
                .orElseThrow();
        Optional<Transfer> next = LeaderBalance.next(turn, groups, Map.of(), false);
        if (next.isPresent()) {
          transfers++;
          groups.replaceAll(group ->
              group.groupId().equals(next.get().group().groupId())
                  ? led(group.groupId(), next.get().target(), group.preferredId())
                  : group);
        }
      }
      assertThat(transfers).as("seed %d", seed).isLessThanOrEqualTo(groups.size());
      TreeMap<String, Integer> counts = new TreeMap<>();
      NODES.forEach(node -> counts.put(node, 0));
      groups.forEach(group -> counts.merge(group.leaderId(), 1, Integer::sum));
      assertThat(Collections.max(counts.values()) - Collections.min(counts.values()))
          .as("seed %d", seed)
          .isLessThanOrEqualTo(1);
    }
  }

  @Test
  void transfersEndAlthoughEachNodeHostsOnlySomeGroups() {
    List<String> nodes = List.of("n1", "n2", "n3", "n4", "n5");
    for (long seed = 1; seed <= 50; seed++) {
      Random random = new Random(seed);
      Map<String, List<String>> voters = new TreeMap<>();
      Map<String, String> leaders = new TreeMap<>();
      for (int i = 0; i < 20; i++) {
        List<String> shuffled = new ArrayList<>(nodes);
        Collections.shuffle(shuffled, random);
        voters.put("g" + i, shuffled.subList(0, 3));
        leaders.put("g" + i, shuffled.get(0));
      }

      int lastTransfer = 0;
      for (int turn = 0; turn < 200; turn++) {
        String self = nodes.get(turn % nodes.size());
        Map<String, Integer> reported = new HashMap<>();
        leaders.values().forEach(leader -> reported.merge(leader, 1, Integer::sum));
        List<LocalGroup> hosted = new ArrayList<>();
        voters.forEach((group, members) -> {
          Set<String> others = new HashSet<>(members);
          if (others.remove(self)) {
            hosted.add(new LocalGroup(group, leaders.get(group), others, members.get(0)));
          }
        });
        Optional<Transfer> next = LeaderBalance.next(self, hosted, reported, false);
        if (next.isPresent()) {
          leaders.put(next.get().group().groupId(), next.get().target());
          lastTransfer = turn;
        }
      }

      assertThat(lastTransfer).as("seed %d", seed).isLessThan(100);
      assertThat(leaders.values()).as("seed %d", seed).containsAll(nodes);
    }
  }

  private static String any(Random random) {
    return NODES.get(random.nextInt(NODES.size()));
  }

  private static LocalGroup led(String groupId, String leaderId, String preferredId) {
    Set<String> others = new HashSet<>(NODES);
    others.remove(leaderId);
    return new LocalGroup(groupId, leaderId, others, preferredId);
  }
}
