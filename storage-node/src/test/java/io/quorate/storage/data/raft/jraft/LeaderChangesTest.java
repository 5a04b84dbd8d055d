package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import io.quorate.storage.data.raft.LeaderChange;
import io.quorate.storage.data.raft.LeaderChange.Cause;
import io.quorate.storage.data.raft.LeaderChange.Kind;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class LeaderChangesTest {
  private final LeaderChanges changes = new LeaderChanges("g1", "n1");

  @Test
  void eachTermIsRecordedOnceWithItsCause() {
    changes.heard(3, "n2", Cause.DISK, false);
    changes.expect(Cause.SHUTDOWN);
    changes.expect(Cause.LEADER_GONE);
    var _ = changes.led(5);
    // As after a transfer that has failed.
    var _ = changes.led(5);
    changes.heard(6, "n3", Cause.APPLY, false);
    changes.heard(7, "n2", null, false);

    assertThat(changes.recent())
        .map(change -> change.previousId() + " " + change.leaderId() + " " + change.cause())
        .containsExactly("n2 n1 SHUTDOWN", "n1 n3 APPLY", "n3 n2 LEADER_SILENT");
    assertThat(changes.timesLed(Kind.TRANSFER)).isOne();
    assertThat(changes.timesLed(Kind.ELECTION)).isZero();
  }

  @Test
  void aLeaderThatIsHeardAgainWasNotGone() {
    changes.heard(3, "n2", null, false);
    changes.expect(Cause.LEADER_GONE);

    changes.heard(3, "n2", null, false);

    assertThat(changes.led(4)).isEqualTo(Cause.LEADER_SILENT);
  }

  @Test
  void aLeaderOfAnEarlierVersionThatFollowsAnActiveOneGotATransfer() {
    changes.heard(3, "n2", null, false);

    changes.heard(4, "n3", null, true);

    assertThat(changes.last().map(LeaderChange::cause)).contains(Cause.REQUEST);
  }

  @Test
  void aVoterOfAnEarlierVersionTakesOverOnlyFromASeverelyImpairedLeader() {
    Fitness unknown = ExtraFields.fitness(AppendEntriesResponse.getDefaultInstance());

    assertThat(new Fitness(430, 430).isClearlyWorseThan(unknown)).isFalse();
    assertThat(new Fitness(600, 900).isClearlyWorseThan(unknown)).isTrue();
    assertThat(unknown.isImpaired()).isFalse();
  }

  @Test
  void onlyTheLastChangesAreKept() {
    for (int term = 1; term <= 100; term++) {
      changes.heard(term, "n2", null, false);
    }

    assertThat(changes.recent()).hasSize(16).last().extracting(LeaderChange::term).isEqualTo(100L);
  }

  @Test
  void theExtraFieldsKeepTheirBytes() {
    AppendEntriesResponse reply =
        ExtraFields.addTo(
            AppendEntriesResponse.newBuilder().setTerm(1).setSuccess(true).build(),
            9,
            true,
            new Fitness(100, 300));
    AppendEntriesRequest probe =
        ExtraFields.addTo(
            AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a")
                .setPeerId("b")
                .setTerm(1)
                .setPrevLogTerm(1)
                .setPrevLogIndex(1)
                .setCommittedIndex(1)
                .build(),
            Cause.DISK,
            7);

    assertThat(extraBytes(reply)).isEqualTo("c00709" + "c80701" + "d00764" + "d807ac02");
    assertThat(ExtraFields.fitness(reply)).isEqualTo(new Fitness(100, 300));
    assertThat(extraBytes(probe)).isEqualTo("e0070a" + "e80707");
    assertThat(ExtraFields.cause(probe)).isEqualTo(Cause.DISK);
    assertThat(Arrays.stream(Cause.values()).map(cause -> cause.number() + " " + cause.label()))
        .startsWith(
            "1 start",
            "2 leader_gone",
            "3 leader_silent",
            "4 forced",
            "5 request",
            "6 balance",
            "7 shutdown",
            "8 membership",
            "9 stalled_follower",
            "10 disk",
            "11 cpu",
            "12 network",
            "13 apply");
  }

  private static String extraBytes(Message message) {
    return HexFormat.of().formatHex(message.getUnknownFields().toByteArray());
  }
}
