package io.quorate.storage.service.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.InMemorySnapshots;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.GroupClock;
import io.quorate.storage.data.group.GroupLimits;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.raft.LocalLog;
import io.quorate.storage.data.raft.LocalReplica;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaStatusesTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "isCopyStalled, replica_copy_stalled",
    "isStalled, replica_stalled",
    "isDownloading,"
  })
  void onlyAStallIsAFinding(String state, String code) {
    GroupStateMachine machine =
        GroupStateMachine.open(
            "g1", directory, new InMemoryStores(), new InMemorySnapshots(), Runnable::run);
    RaftReplica local = new LocalReplica(new LocalLog(), machine);
    RaftReplica replica =
        (RaftReplica)
            Proxy.newProxyInstance(
                RaftReplica.class.getClassLoader(),
                new Class<?>[] {RaftReplica.class},
                (proxy, method, arguments) ->
                    method.getName().equals(state) ? true : method.invoke(local, arguments));
    Group group =
        new Group(
            replica,
            machine,
            GroupLimits.DEFAULT,
            MemoryBudget.ofHeap(),
            Runnable::run,
            new GroupClock(1_000, System::currentTimeMillis, System::nanoTime),
            () -> false);
    ReplicaStatus.Builder status = ReplicaStatus.newBuilder();
    try {
      ReplicaStatuses.serving(group, status);
    } finally {
      group.close();
    }

    assertThat(status.getFindingsList())
        .extracting(Finding::getCode)
        .isEqualTo(code == null ? List.of() : List.of(code));
  }
}
