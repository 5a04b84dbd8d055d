package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.key.Shards;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A tenant's routing table from {@code GET /v1/routing}: shard to group, and group to replica
 * addresses. Immutable.
 */
final class Routes {
  private final long epoch;
  private final boolean isTls;
  private final @Nullable String[] groupOfShard;
  private final Map<String, List<String>> replicas = new HashMap<>();
  private final Set<String> addresses = new HashSet<>();

  private Routes(long epoch, boolean isTls, int shards) {
    this.epoch = epoch;
    this.isTls = isTls;
    this.groupOfShard = new String[shards];
  }

  /**
   * Decodes a response; null if direct access is disabled.
   *
   * @throws QuorateException INTERNAL for an invalid response
   */
  static @Nullable Routes read(byte[] body) {
    JsonNode json = Json.object(body);
    if (!json.path("direct").asBoolean()) {
      return null;
    }
    int shards = json.path("shards").asInt();
    if (shards < 1 || shards > Shards.MAX_SHARDS || Integer.bitCount(shards) != 1) {
      throw senseless(shards + " shards");
    }
    Routes routes = new Routes(json.path("epoch").asLong(), json.path("tls").asBoolean(), shards);
    routes.readGroups(json);
    for (JsonNode range : json.path("ranges")) {
      routes.assign(
          range.path("first_shard").asInt(-1),
          range.path("last_shard").asInt(-1),
          range.path("group_id").asText());
    }
    return routes;
  }

  private void readGroups(JsonNode json) {
    Map<String, String> addressOf = new HashMap<>();
    for (JsonNode node : json.path("nodes")) {
      addressOf.put(node.path("node_id").asText(), node.path("address").asText());
    }
    addresses.addAll(addressOf.values());
    for (JsonNode group : json.path("groups")) {
      List<String> known = new ArrayList<>();
      for (JsonNode nodeId : group.path("replicas")) {
        String address = addressOf.get(nodeId.asText());
        if (address != null) {
          known.add(address);
        }
      }
      replicas.put(group.path("group_id").asText(), List.copyOf(known));
    }
  }

  private void assign(int first, int last, String groupId) {
    if (first < 0 || last < first || last >= groupOfShard.length) {
      throw senseless("shards " + first + " to " + last);
    }
    Arrays.fill(groupOfShard, first, last + 1, groupId);
  }

  private static QuorateException senseless(String what) {
    return ErrorCode.INTERNAL.error("invalid routing table: " + what);
  }

  long epoch() {
    return epoch;
  }

  boolean isTls() {
    return isTls;
  }

  /** The group of a key; null if the table has no group for it, or no replica of that group. */
  @Nullable String groupOf(byte[] key) {
    return groupOfShard(Shards.shardOf(key, groupOfShard.length));
  }

  /**
   * The group that has all these ranges. If they span groups, it is the group of the first shard,
   * which coordinates transactions over several groups. Null as for one key.
   */
  @Nullable String groupOf(List<KeyRange> ranges) {
    String common = null;
    for (KeyRange range : ranges) {
      int shard = Shards.shardOfRange(range.start(), range.end(), groupOfShard.length);
      String group = shard < 0 ? null : groupOfShard(shard);
      if (group == null || (common != null && !common.equals(group))) {
        return groupOfShard(0);
      }
      common = group;
    }
    return common;
  }

  private @Nullable String groupOfShard(int shard) {
    String group = groupOfShard[shard];
    return group == null || replicas(group).isEmpty() ? null : group;
  }

  List<String> replicas(String groupId) {
    return replicas.getOrDefault(groupId, List.of());
  }

  /** Whether the gateway listed this address. Tokens are sent to no other. */
  boolean isNode(String address) {
    return addresses.contains(address);
  }
}
