package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each digit is a node, and node 1 leads. */
class ReadQuorumTest {
  @ParameterizedTest(name = "voters {0}, old voters {1}, confirmed by {2}: {3}")
  @CsvSource({
    "1, '', '', true",
    "123, '', 3, true",
    "123, '', '', false",
    "1234, '', 2, false",
    "1234, '', 24, true",
    "12345, '', 2, false",
    // A voter is replaced.
    "124, 123, 4, false",
    "124, 123, 3, false",
    "124, 123, 34, true",
    "124, 123, 2, true",
    // The leader is the only new voter.
    "1, 123, '', false",
    "1, 123, 3, true",
    // The leader is being removed.
    "234, 1234, 2, false",
    "234, '', 2, false",
    "234, '', 23, true",
    "2, '', '', false",
  })
  void aReadNeedsAMajorityOfEachHalf(
      String voters, String oldVoters, String confirming, boolean isConfirmed) {
    List<Boolean> results = new ArrayList<>();
    var members = new ConfigurationEntry(new LogId(), nodes(voters), nodes(oldVoters));

    new ReadQuorum(PeerIds.of("1"), members, results::add)
        .start((voter, reply) -> {
          boolean confirms = confirming.contains(PeerIds.nodeId(voter));
          reply.setResponse(
              AppendEntriesResponse.newBuilder().setTerm(1).setSuccess(confirms).build());
          reply.run(Status.OK());
        });

    assertThat(results).containsExactly(isConfirmed);
  }

  private static Configuration nodes(String digits) {
    return new Configuration(
        digits.chars().mapToObj(Character::toString).map(PeerIds::of).toList());
  }
}
