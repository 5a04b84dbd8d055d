package io.quorate.storage.data.raft.jraft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.Utils;
import io.quorate.storage.Await;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The parts of JRaft's classes that the adapter uses although they are no API. */
@ExtendWith(JRaftChecklist.class)
class StockApiTest {
  @RegisterExtension final StockNode node = new StockNode();

  @Test
  void privateFieldsHaveNoGetters() throws IllegalAccessException {
    node.start("ab", 1);
    node.lead("b");
    List<Object> owners =
        List.of(
            node.jraft,
            node.log(),
            node.replicators(),
            node.replicator("b").getData(),
            PrivateField.BALLOTS.of(node.jraft),
            PrivateField.READ_SERVICE.of(node.jraft));

    List<Field> constants =
        Stream.of(PrivateField.class.getDeclaredFields())
            .filter(field -> field.getType() == PrivateField.class)
            .toList();
    assertThat(constants).isNotEmpty();
    for (Field constant : constants) {
      Field field = (Field) StockNode.field(PrivateField.class, "field", constant.get(null));
      Object owner =
          owners.stream().filter(field.getDeclaringClass()::isInstance).findAny().orElseThrow();

      assertThat(field.get(owner)).as(constant.getName()).isInstanceOf(valueType(constant));
      if (!field.getType().isPrimitive()) {
        assertThat(field.getDeclaringClass().getMethods())
            .as("public getters for " + constant.getName())
            .noneMatch(method ->
                method.getParameterCount() == 0 && method.getReturnType() == field.getType());
      }
    }
  }

  private static Class<?> valueType(Field constant) {
    var type = ((ParameterizedType) constant.getGenericType()).getActualTypeArguments()[1];
    return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
  }

  @Test
  void aSubclassInterceptsTheHandlers() {
    List<String> calls = new CopyOnWriteArrayList<>();
    node.jraft =
        new NodeImpl(node.group, node.self) {
          @Override
          public void handlePreVoteResponse(PeerId voter, long term, RequestVoteResponse response) {
            calls.add("pre-vote");
            super.handlePreVoteResponse(voter, term, response);
          }

          @Override
          public void handleRequestVoteResponse(
              PeerId voter, long term, RequestVoteResponse response) {
            calls.add("vote");
          }

          @Override
          public void onError(RaftException error) {
            calls.add("error");
          }
        };
    node.start("ab", 1);

    node.ageLeaderContact();
    node.fire("electionTimer");
    node.peers.grantVote("b");
    node.peers.grantVote("b");
    PrivateField.APPLIER
        .of(node.jraft)
        .onError(new RaftException(ErrorType.ERROR_TYPE_LOG, RaftError.EIO, "failed"));

    Await.until(() -> calls.contains("error"));
    assertThat(calls).containsExactly("pre-vote", "vote", "error");
    assertThat(node.jraft.getNodeState()).isEqualTo(State.STATE_CANDIDATE);
  }

  @Test
  void registriesAreGlobal() throws IOException {
    node.start("ab", 1);
    ThreadPoolExecutor pool = (ThreadPoolExecutor) ReplicationExecutor.threads();
    ThreadPoolsFactory.registerThreadPool(node.group, pool);

    assertThatThrownBy(() -> ThreadPoolsFactory.registerThreadPool(node.group, pool))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(NodeManager.getInstance().get(node.group, node.self)).isSameAs(node.jraft);
    assertThat(RpcFactoryHelper.rpcFactory()).isInstanceOf(TransportRpcFactory.class);
    try (InputStream code = Utils.class.getResourceAsStream("Utils.class")) {
      assertThat(new String(code.readAllBytes(), ISO_8859_1))
          .contains("jraft.max_collector_size_per_thread");
    }
  }
}
