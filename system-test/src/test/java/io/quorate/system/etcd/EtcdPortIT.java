package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.system.harness.SharedCluster;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The calls that Kubernetes depends on, against three nodes. {@link EtcdApiIT} has the details. */
final class EtcdPortIT {
  @Test
  void aConditionalUpdateIsAppliedOnceAndIsWatched() throws IOException {
    try (EtcdClient client = new EtcdClient(SharedCluster.get().etcdUrl().orElseThrow());
        var watches = client.watches()) {
      client.signIn("etcd/admin", SharedCluster.get().password());
      long created = client.put("pod", "pending");
      watches.send(
          WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("pod"))));
      assertThat(watches.next().getCreated()).isTrue();

      assertThat(client.putIf("pod", created, "running").getSucceeded()).isTrue();
      assertThat(client.putIf("pod", created, "stale").getSucceeded()).isFalse();

      var stored = client.range(RangeRequest.newBuilder().setKey(bytes("pod"))).getKvs(0);
      assertThat(stored.getValue()).isEqualTo(bytes("running"));
      assertThat(watches.next().getEvents(0).getKv()).isEqualTo(stored);
    }
  }
}
