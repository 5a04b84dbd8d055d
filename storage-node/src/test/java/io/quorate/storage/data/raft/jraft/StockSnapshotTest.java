package io.quorate.storage.data.raft.jraft;

import static io.quorate.storage.data.raft.jraft.StockNode.members;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.google.protobuf.Message;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.jraft.ScriptedPeers.Call;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** How JRaft truncates its log and transfers snapshots without the adapter. */
@ExtendWith(JRaftChecklist.class)
class StockSnapshotTest {
  @RegisterExtension final StockNode node = new StockNode();
  private final ScriptedPeers peers = node.peers;
  @TempDir Path directory;

  private void start(String voterIds, long lastIndex) {
    node.options.setSnapshotUri(directory.resolve("a").toString());
    node.start(voterIds, lastIndex);
  }

  private void apply(long index) {
    node.hear("b", 1, index);
    node.awaitApplied(index);
  }

  private void truncateLog() {
    node.snapshot();
    node.snapshot();
  }

  @Test
  void theLogReachesBackOneSnapshot() {
    start("abc", 6);
    apply(2);
    node.snapshot();
    assertThat(node.log().getFirstLogIndex()).isOne();

    apply(4);
    node.snapshot();
    assertThat(node.log().getFirstLogIndex()).isEqualTo(3);
    assertThat(directory.resolve("a/snapshot_2")).doesNotExist();
    assertThat(directory.resolve("a/snapshot_4/__raft_snapshot_meta")).exists();

    node.snapshot();
    assertThat(node.log().getFirstLogIndex()).as("without new entries").isEqualTo(5);
  }

  @Test
  void aResendFromTheStartFailsAFollower() {
    start("abc", 2);
    apply(2);
    truncateLog();

    Message reply =
        StockNode.await(
            node.receive(
                node.request(
                    "b",
                    1,
                    0,
                    members(1, "abc", ""),
                    Entries.data(2, 1, "old"),
                    Entries.data(3, 1, "new"))));

    assertThat(((ErrorResponse) reply).getErrorCode()).isEqualTo(RaftError.EIO.getNumber());
    Await.until(() -> node.jraft.getNodeState() == State.STATE_ERROR);
  }

  @Test
  void aLateRejectionAbandonsTheTransfer() {
    node.options.getRaftOptions().setMaxReplicatorInflightMsgs(1);
    start("abc", 1);
    node.lead("b", "c");
    node.write("b");
    Call<AppendEntriesRequest> accepted = peers.nextAppend("c");
    node.write("b");
    Call<AppendEntriesRequest> rejected = peers.nextAppend("c");
    node.write("b");
    truncateLog();
    ScriptedPeers.accept(accepted);
    Call<InstallSnapshotRequest> transfer = peers.next("c", InstallSnapshotRequest.class);

    ScriptedPeers.reject(rejected, 3);
    transfer.reply(
        InstallSnapshotResponse.newBuilder().setTerm(node.term()).setSuccess(true).build());
    Replicator.sendHeartbeat(node.replicator("c"), null);
    ScriptedPeers.accept(peers.nextAppend("c"));

    assertThat(peers.pending("c")).isEmpty();
    assertThat(node.replicator("c").toString()).contains("state=Snapshot");
  }

  @Test
  void anOldSnapshotIsDownloadedAndRejected() throws IOException {
    start("abc", 3);
    apply(3);

    try (SnapshotReader source = leadersSnapshot(2, 1)) {
      CompletableFuture<Message> reply = install(source);
      serve(peers.next("b", GetFileRequest.class));
      serve(peers.next("b", GetFileRequest.class));

      assertThat(((ErrorResponse) StockNode.await(reply)).getErrorCode())
          .isEqualTo(RaftError.ESTALE.getNumber());
    }
  }

  @Test
  void aDownloadRestartsItsFile() throws IOException {
    node.options.setFilterBeforeCopyRemote(true);
    node.options.getRaftOptions().setMaxByteCountPerRpc(1_000);
    start("abc", 1);

    try (SnapshotReader source = leadersSnapshot(9, 5_000)) {
      assertThat(downloadOneChunk(source)).as("the first attempt's offset").isZero();
      assertThat(downloadOneChunk(source)).as("the second attempt's offset").isZero();
    }
  }

  /** Serves the list of files and one chunk, ends the attempt, and returns that chunk's offset. */
  private long downloadOneChunk(SnapshotReader source) {
    CompletableFuture<Message> reply = install(source);
    serve(peers.next("b", GetFileRequest.class));
    Call<GetFileRequest> chunk = peers.next("b", GetFileRequest.class);
    serve(chunk);
    peers
        .next("b", GetFileRequest.class)
        .reply(ErrorResponse.newBuilder().setErrorCode(RaftError.ECANCELED.getNumber()).build());
    assertThat(StockNode.await(reply)).isInstanceOf(ErrorResponse.class);
    assertThat(chunk.request().getFilename()).isEqualTo("state");
    return chunk.request().getOffset();
  }

  private SnapshotReader leadersSnapshot(long index, int bytes) throws IOException {
    var storage =
        new LocalSnapshotStorage(directory.resolve("b").toString(), "", new RaftOptions());
    storage.setServerAddr(PeerIds.of("b").getEndpoint());
    storage.init(null);
    try (SnapshotWriter writer = storage.create()) {
      Files.write(Path.of(writer.getPath(), "state"), new byte[bytes]);
      writer.addFile(
          "state", LocalFileMetaOutter.LocalFileMeta.newBuilder().setChecksum("1").build());
      writer.saveMeta(
          SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(1).build());
    }
    return storage.open();
  }

  /** JRaft's handler blocks during the download. */
  private CompletableFuture<Message> install(SnapshotReader source) {
    InstallSnapshotRequest request =
        InstallSnapshotRequest.newBuilder()
            .setGroupId(node.group)
            .setServerId(PeerIds.of("b").toString())
            .setPeerId(node.self.toString())
            .setTerm(1)
            .setMeta(source.load())
            .setUri(source.generateURIForCopy())
            .build();
    CompletableFuture<Message> reply = new CompletableFuture<>();
    node.inBackground(() -> node.jraft.handleInstallSnapshot(request, StockNode.replyTo(reply)));
    return reply;
  }

  private static void serve(Call<GetFileRequest> call) {
    call.reply(FileService.getInstance().handleGetFile(call.request(), null));
  }
}
