package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.rpc.impl.core.DefaultRaftClientService;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transfers to and from JRaft's own snapshot storage, which earlier releases use. */
class SnapshotCompatibilityTest {
  private static final Endpoint LEADER = PeerIds.of("n1").getEndpoint();

  @TempDir Path directory;
  private final Random random = new Random(1);
  private volatile long failedOffset = Long.MAX_VALUE;

  @BeforeAll
  static void prepare() {
    JRaftProcess.prepare();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 1 << 20, 1_000_000})
  @ExtendWith(JRaftChecklist.class)
  void anEarlierFollowerCopiesASnapshotThatAnEarlierReleaseStored(int bytes) throws IOException {
    byte[] content = save(earlier("leader"), 1, bytes);

    assertThat(copy(current("leader"), earlier("follower"))).isEqualTo(content);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 1 << 20, 1_000_000})
  @ExtendWith(JRaftChecklist.class)
  void aFollowerCopiesFromAnEarlierLeader(int bytes) throws IOException {
    SnapshotStorage leader = earlier("leader");
    byte[] content = save(leader, 1, bytes);

    assertThat(copy(leader, current("follower"))).isEqualTo(content);
  }

  @Test
  void aFileWithoutAFingerprintIsNotResumed() throws IOException {
    SnapshotStorage leader = earlier("leader");
    SnapshotStorage follower = current("follower");
    save(leader, 1, 3 << 20);
    failedOffset = 5 << 19;
    assertThat(copy(leader, follower)).isNull();

    failedOffset = Long.MAX_VALUE;
    byte[] other = save(leader, 2, 3 << 20);

    assertThat(copy(leader, follower)).isEqualTo(other);
  }

  private SnapshotStorage earlier(String node) {
    var storage = new LocalSnapshotStorage(snapshots(node).toString(), "", new RaftOptions());
    storage.setServerAddr(LEADER);
    storage.init(null);
    return storage;
  }

  private SnapshotStorage current(String node) {
    var storage =
        new ReplicaSnapshotStorage(snapshots(node), LEADER, TestOptions.DEFAULT, new RaftOptions());
    storage.init(null);
    return storage;
  }

  private Path snapshots(String node) {
    return directory.resolve(node).resolve("snapshot");
  }

  private byte[] save(SnapshotStorage storage, long index, int bytes) throws IOException {
    byte[] content = new byte[bytes];
    random.nextBytes(content);
    try (SnapshotWriter writer = storage.create()) {
      Files.write(Path.of(writer.getPath(), "state"), content);
      writer.addFile("state");
      writer.saveMeta(
          SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(1).build());
    }
    return content;
  }

  /** Returns the follower's file, or null if the copy failed. */
  private byte[] copy(SnapshotStorage leader, SnapshotStorage follower) throws IOException {
    SnapshotCopierOptions options = new SnapshotCopierOptions();
    options.setGroupId("g1");
    options.setNodeOptions(new NodeOptions());
    options.setRaftOptions(new RaftOptions());
    options.setRaftClientService(new DirectCalls());
    try (SnapshotReader source = leader.open()) {
      SnapshotReader copy = follower.copyFrom(source.generateURIForCopy(), options);
      return copy == null ? null : Files.readAllBytes(Path.of(copy.getPath(), "state"));
    }
  }

  private final class DirectCalls extends DefaultRaftClientService {
    DirectCalls() {
      super(null);
    }

    @Override
    public boolean connect(Endpoint endpoint) {
      return true;
    }

    @Override
    public Future<Message> getFile(
        Endpoint endpoint,
        GetFileRequest request,
        int timeoutMs,
        RpcResponseClosure<GetFileResponse> done) {
      Message response = FileService.getInstance().handleGetFile(request, null);
      done.setResponse((GetFileResponse) response);
      done.run(
          request.getOffset() < failedOffset
              ? Status.OK()
              : new Status(RaftError.ENOENT, "no reader"));
      return CompletableFuture.completedFuture(response);
    }
  }
}
