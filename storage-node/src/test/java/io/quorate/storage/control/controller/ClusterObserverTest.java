package io.quorate.storage.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.raft.RaftReplica.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterObserverTest {
  @Test
  void aNodeThatIsSilentOrOutsideOfMetaNeedsEveryRound() {
    List<Member> meta =
        List.of(new Member("n1", false, 9, 10, true), new Member("n2", false, 9, 10, false));

    assertThat(ClusterObserver.heartbeatsReach(List.of("n1"), meta)).isTrue();
    assertThat(ClusterObserver.heartbeatsReach(List.of("n1", "n2"), meta)).isFalse();
    assertThat(ClusterObserver.heartbeatsReach(List.of("n1", "n3"), meta)).isFalse();
  }
}
