package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.Shards;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Routing tables as gateways tell them, and such as make no sense. */
class RoutesTest {
  private static Routes read(String json) {
    return Routes.read(json.replace('\'', '"').getBytes(UTF_8));
  }

  @Test
  void aKeyIsWhereItsShardIs() {
    Routes routes =
        read(
            """
            {'direct':true,'epoch':7,'shards':4,'tls':true,'later':1,
             'ranges':[{'first_shard':0,'last_shard':1,'group_id':'g1'},
                       {'first_shard':2,'last_shard':2,'group_id':'g2'}],
             'groups':[{'group_id':'g1','replicas':['n1','n2','gone']},{'group_id':'g2','replicas':['gone']}],
             'nodes':[{'node_id':'n1','address':'a:1'},{'node_id':'n2','address':'b:2'}]}\
            """);
    assertThat(routes.epoch()).isEqualTo(7);
    assertThat(routes.isTls()).isTrue();
    assertThat(routes.replicas("g1")).containsExactly("a:1", "b:2");
    assertThat(routes.isNode("b:2")).isTrue();
    assertThat(routes.isNode("c:3")).isFalse();
    for (int i = 0; i < 100; i++) {
      byte[] key = ("key-" + i).getBytes(UTF_8);
      // A group without nodes, and a shard without a group, are the gateway's.
      String expected = Shards.shardOf(key, 4) <= 1 ? "g1" : null;
      assertThat(routes.groupOf(key)).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{'direct':false}", "{'direct':null,'shards':3}"})
  void nobodyGoesWhereItIsNotSaidToBeAllowed(String json) {
    assertThat(read(json)).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[",
        "{'direct':true}",
        "{'direct':true,'shards':3}",
        "{'direct':true,'shards':1073741824}",
        "{'direct':true,'shards':2,'ranges':[{'group_id':'g1'}]}",
        "{'direct':true,'shards':2,'ranges':[{'first_shard':1,'last_shard':2,'group_id':'g1'}]}",
        "{'direct':true,'shards':2,'ranges':[{'first_shard':1,'last_shard':0,'group_id':'g1'}]}",
      })
  void whatMakesNoSenseIsRefused(String json) {
    assertThat(RetryTest.failure(() -> read(json)).code()).isEqualTo(ErrorCode.INTERNAL);
  }
}
