package io.quorate.system.fault.damage;

import static io.quorate.system.harness.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * All replicas return the space of deleted data to the disk, while the group serves writes and
 * reads.
 */
@LongTest
@Order(40)
@ExtendWith(SharedCluster.class)
final class CleaningIT {
  private static final int VALUES = 110;
  private static final int VALUE_BYTES = 1 << 20;
  private static final long LARGE_BYTES = 100L << 20;

  private final DevCluster cluster;
  @AutoClose private final KvApi http;

  CleaningIT(DevCluster cluster) {
    this.cluster = cluster;
    this.http = new KvApi(cluster);
  }

  /** The bytes of a group's tree on each node. */
  private List<Long> treeBytes(String group) throws IOException {
    List<Long> sizes = new ArrayList<>();
    for (String nodeId : cluster.nodeIds()) {
      sizes.add(
          new NodeFiles(cluster.data().resolve(nodeId))
              .store(group).stream()
                  .filter(file -> file.getFileName().toString().startsWith("tree-"))
                  .mapToLong(file -> file.toFile().length())
                  .sum());
    }
    return sizes;
  }

  @Test
  void spaceGoesBackToTheDiskWhileTheGroupIsUsed() throws Exception {
    Map.Entry<String, String> chosen =
        http.tagsOfGroups(cluster.admin().groups().size() - 1, 1).entrySet().iterator().next();
    String group = chosen.getValue();
    String prefix = "rebuild/" + UUID.randomUUID() + "{" + chosen.getKey() + "}";
    byte[] value = new byte[VALUE_BYTES];
    new Random(1).nextBytes(value);
    for (int i = 0; i < VALUES; i++) {
      Response written = http.send("PUT", Targets.kv(prefix + "large/" + i), value);
      assertThat(written.status()).as("%s", written).isEqualTo(201);
    }
    Await.until(
        "all replicas have large files",
        () -> treeBytes(group),
        sizes -> sizes.size() == 3 && sizes.stream().allMatch(b -> b > LARGE_BYTES));
    String target = Targets.percentEncode(prefix + "large/");
    Response deleted =
        http.send("DELETE", "/v1/kv?prefix=" + target + "&confirm=" + target, new byte[0]);
    assertThat(deleted.status()).as("%s", deleted).isEqualTo(200);

    int[] writes = {0};
    Await.until(
        "all replicas have small files",
        PATIENCE,
        () -> {
          String number = Integer.toString(++writes[0]);
          http.put(prefix + "small/" + writes[0] % 100, number);
          Response back =
              http.send("GET", Targets.kv(prefix + "small/" + writes[0] % 100), new byte[0]);
          assertThat(back.text()).isEqualTo(number);
          List<Long> sizes = treeBytes(group);
          // An open segment has 64 MiB, although it is sparse.
          boolean areSmall =
              sizes.size() == 3 && sizes.stream().allMatch(b -> b < LARGE_BYTES * 3 / 4);
          return areSmall ? Optional.empty() : Optional.of(sizes.toString());
        });
    assertThat(http.scan(prefix + "small/")).hasSize(Math.min(writes[0], 100));
    AdminApi.Group agreed =
        cluster.awaitAgreement().stream()
            .filter(one -> one.groupId().equals(group))
            .findFirst()
            .orElseThrow();
    assertThat(agreed.members()).hasSize(3);
  }
}
