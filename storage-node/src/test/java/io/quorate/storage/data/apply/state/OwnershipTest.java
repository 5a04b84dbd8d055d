package io.quorate.storage.data.apply.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.command.Command.AssignShards;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OwnershipTest {
  @Test
  void purgedTenantsStayRejectedWithoutAnEntryEach() {
    List<Integer> ids = new ArrayList<>(IntStream.rangeClosed(1, 2_000).boxed().toList());
    ids.add(Integer.MAX_VALUE);
    Collections.shuffle(ids, new Random(1));
    Ownership ownership = new Ownership(Map.of(), new TenantIdSet.Builder().build(), Map.of());

    for (int id : ids) {
      assertThat(ownership.removal(id)).isEqualTo(Ownership.Removal.NONE);
      ownership = ownership.with(new AssignShards(id, 0, 0, 1, true));
      if (id != 700) {
        ownership = ownership.without(id, false).without(id, true);
      }
    }

    for (int id : ids) {
      assertThat(ownership.owns(id, 0, 1)).isEqualTo(id == 700);
      assertThat(ownership.isChangedBy(new AssignShards(id, 0, 0, 2, true), 0))
          .isEqualTo(id == 700);
    }
    assertThat(ownership.entries()).as("one tenant and three runs").isEqualTo(4);
  }
}
