package io.quorate.gateway.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.gateway.upstream.NodeClient;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.CallFrames;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** A node with one group, which serves reads of changes from a list, and counts them. */
final class HistoryNode implements NodeClient {
  private record Call(ReadOperation read, Promise<Buffer> reply) {}

  private final List<Change> history = new ArrayList<>();
  private final Map<String, Entry> current = new HashMap<>();
  private final List<Call> calls = new ArrayList<>();
  long revision = 1;
  long sentBytes;
  int requests;
  boolean isLeader = true;

  /** A read that passes a change of this key ends as compacted. */
  String purged = "";

  @Override
  @SuppressWarnings("unchecked") // Only frames are sent.
  public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
    requests++;
    Call call =
        new Call(
            ReadFrames.readRequest(CallFrames.reader((Buffer) request)).operations().getFirst(),
            Promise.promise());
    calls.add(call);
    return (Future<R>) call.reply().future();
  }

  void put(String key, int bytes) {
    Entry put = new Entry(key.getBytes(UTF_8), new byte[bytes], ++revision, revision, 1);
    Entry previous = current.put(key, put);
    history.add(new Change(put.key(), revision, put, previous, previous != null));
  }

  List<Change> changes(KeyRange keys, long after) {
    return history.stream()
        .filter(change -> change.revision() > after && keys.contains(change.key()))
        .toList();
  }

  int pending() {
    return calls.size();
  }

  /**
   * Replies to the chosen calls that have a result, and returns whether there was one.
   *
   * @param timesOut whether polls without changes end too
   */
  boolean reply(BooleanSupplier isChosen, boolean timesOut) {
    List<Runnable> replies = new ArrayList<>();
    calls.removeIf(call -> {
      ReadOperation.Changes read = (ReadOperation.Changes) call.read();
      ReadResult result = read(read);
      boolean waits =
          read.waitMs() > 0 && result instanceof ReadResult.Changed page && page.isEmpty();
      if ((isLeader && waits && !timesOut) || !isChosen.getAsBoolean()) {
        return false;
      }
      ByteWriter out = new ByteWriter(64);
      ReadFrames.writeReply(
          isLeader ? Reply.of(result) : new Reply.Failed<>(ErrorCode.NOT_LEADER, "no leader"), out);
      Buffer frame = Buffer.buffer(out.toByteArray());
      sentBytes += frame.length();
      return replies.add(() -> call.reply().complete(frame));
    });
    replies.forEach(Runnable::run);
    return !replies.isEmpty();
  }

  private ReadResult read(ReadOperation.Changes read) {
    List<Change> page = new ArrayList<>();
    long bytes = 0;
    List<KeyRange> ranges = read.ranges();
    // The history has one change for each revision from 2 on.
    for (Change change :
        history.subList((int) (read.fromNow() ? revision : read.after()) - 1, history.size())) {
      if (!page.isEmpty() && (bytes >= read.maxBytes() || page.size() == Limits.MAX_CHANGES)) {
        return new ReadResult.Changed(change.revision() - 1, page);
      }
      if (ranges.stream().anyMatch(range -> range.contains(change.key()))) {
        if (Arrays.equals(change.key(), purged.getBytes(UTF_8))) {
          return new ReadResult.Compacted(read.after(), change.revision());
        }
        page.add(read.filter().previousValues() ? change : change.withoutPreviousValue());
        bytes += page.getLast().bytes();
      }
    }
    return new ReadResult.Changed(revision, page);
  }
}
