package io.quorate.system.workload;

import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The keys of a workload, spread over all groups by routing tags. The tag in braces decides the
 * shard, so it also identifies a key's group.
 *
 * @param run makes the keys of one run its own
 * @param groupByTag the group that each tag routes to
 */
public record LoadKeys(String run, Map<String, String> groupByTag) {

  public LoadKeys {
    groupByTag = Map.copyOf(groupByTag);
  }

  /** Finds tags for each data group. No other client may be writing. */
  public static LoadKeys of(DevCluster cluster, String run, int tagsPerGroup) throws IOException {
    try (KvApi kv = new KvApi(cluster)) {
      return new LoadKeys(run, kv.tagsOfGroups(cluster.admin().dataGroups().size(), tagsPerGroup));
    }
  }

  /**
   * These keys for a run in which shards move. Each tag counts as a group of its own, since only
   * the revisions of one shard stay comparable.
   */
  public LoadKeys movable() {
    return new LoadKeys(run, tags().stream().collect(Collectors.toMap(tag -> tag, tag -> tag)));
  }

  public List<String> tags() {
    return groupByTag.keySet().stream().sorted().toList();
  }

  /** A key that many clients fight over. */
  public String register(String tag, int number) {
    return registers(tag) + number;
  }

  /** The prefix of a tag's registers, which one shard holds. */
  public String registers(String tag) {
    return run + "/r/{" + tag + "}";
  }

  public boolean isLedger(String key) {
    return key.startsWith(run + "/l/");
  }

  /** A key that is written once. */
  public String ledger(String tag, int client, int sequence) {
    return run + "/l/{" + tag + "}" + client + "-" + sequence;
  }

  public String prefix() {
    return run + "/";
  }

  /** The group of a key or a prefix with a tag. */
  public String groupOf(String key) {
    String tag = key.substring(key.indexOf('{') + 1, key.indexOf('}'));
    String group = groupByTag.get(tag);
    if (group == null) {
      throw new IllegalArgumentException("no key of this load: " + key);
    }
    return group;
  }
}
