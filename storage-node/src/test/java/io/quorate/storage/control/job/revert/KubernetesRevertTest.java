package io.quorate.storage.control.job.revert;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.RevertWork;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.job.RevertWorks;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.VersionRules;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.data.command.Command;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A revert that brings objects of Kubernetes back. */
final class KubernetesRevertTest {
  private static final String LEASE = "/registry/leases/kube-system/kube-controller-manager";

  /** The protobuf form of a lease with a duration of three seconds. */
  private static final String THREE_SECONDS = "k8s\0\u0012\u0004\u0012\u0002\u0010\u0003";

  @TempDir Path directory;
  @AutoClose private RevertCluster cluster;
  private RevertScope.Builder scope;

  @BeforeEach
  void deleteAnObject() throws IOException {
    cluster = new RevertCluster(directory, FormatLevel.SUPPORTED);
    cluster.context = WriteContext.change(new Author("apiserver", "", 0), VersionRules.NONE);
    cluster.groups.get("g1").markTime();
    cluster.inAllGroups((shard, epoch) ->
        new Operation.Revise(TENANT, shard, epoch, Operation.Revise.Action.TRACK, 0));
    putInFirstShard("/registry/namespaces/kube-system", "");
    cluster.put("/registry/pods/shop/a", "pod");
    scope =
        RevertScope.newBuilder()
            .setKeys(ByteString.copyFromUtf8("/registry/pods/"))
            .setMayBeAtomic(true)
            .putAllTarget(cluster.position());
    cluster.delete("/registry/pods/shop/a");
    scope.putAllReplaced(cluster.position());
  }

  /** A tenant of etcd's API has only that shard. */
  private void putInFirstShard(String key, String value) {
    Operation put =
        new Operation.Put(
            TENANT, 0, 1, Condition.ALWAYS, key.getBytes(UTF_8), value.getBytes(UTF_8));
    var _ =
        cluster
            .groups
            .get("g1")
            .propose(new Command.Data(put, cluster.context))
            .toCompletableFuture()
            .join();
  }

  @Test
  void thePauseOutlastsTheLeaderLease() throws InterruptedException {
    putInFirstShard(LEASE, THREE_SECONDS);
    cluster.begin(scope);

    RevertWork planned = cluster.finishPhase().getRevert();

    assertThat(planned.getPlanned().getLeastPauseMs()).isEqualTo(4_000);
    assertThat(RevertWorks.writesInPause(planned)).isTrue();
  }

  @Test
  void withoutALeaseTheUserMustConfirm() throws InterruptedException {
    cluster.begin(scope);
    assertThat(cluster.finish().getError())
        .startsWith("nothing was changed")
        .contains("--controllers-stopped");

    cluster.begin(scope.setControllersStopped(true));

    assertThat(cluster.finish().getRevert().getDone().getRestored()).isOne();
  }

  @Test
  void aLeaseThatNobodyRenewsDoesNotCount() throws InterruptedException {
    putInFirstShard(LEASE, THREE_SECONDS);
    cluster.skip(120_000);
    cluster.begin(scope);

    assertThat(cluster.finish().getError()).contains("--controllers-stopped");
  }
}
