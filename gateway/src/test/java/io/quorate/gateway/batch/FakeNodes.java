package io.quorate.gateway.batch;

import io.quorate.gateway.upstream.NodeClient;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.CallFrames;
import io.quorate.proto.frame.FrameTag;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WriteFrames;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.ReplicaProbe;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.OperationCodec;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.WriteContext;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Calls that wait until a test answers them. */
final class FakeNodes implements NodeClient {
  /** A call that was sent. */
  record Call(String nodeId, Buffer frame, Promise<Object> promise, long timeoutMs) {
    int patienceMs() {
      return WriteFrames.readPatience(CallFrames.reader(frame));
    }

    List<Operation> writes() {
      ByteReader request = CallFrames.reader(frame);
      WriteFrames.readPatience(request);
      List<Operation> operations = new ArrayList<>();
      for (byte[] bytes : WriteFrames.readRequest(request).operations()) {
        ByteReader in = new ByteReader(bytes);
        WriteContext.read(in);
        operations.add(OperationCodec.read(in));
      }
      return operations;
    }

    FrameTag tag() {
      return WriteFrames.readRequest(CallFrames.reader(frame)).tag();
    }

    void answer(Reply<Outcome> reply) {
      answer(0, reply);
    }

    /** Replies as the leader of a term does to a tagged frame. */
    void answer(long term, Reply<Outcome> reply) {
      ByteWriter out = new ByteWriter(64);
      WriteFrames.writeReply(reply, new FrameTag.Seen(term, 9).write(out));
      promise.complete(Buffer.buffer(out.toByteArray()));
    }

    void written() {
      List<Outcome> outcomes = new ArrayList<>();
      for (int i = 0; i < writes().size(); i++) {
        outcomes.add(new Outcome.Written(7, 7, 1));
      }
      answer(new Reply.Results<>(outcomes));
    }

    /** So many gets found nothing. */
    void absent(int gets) {
      read(Collections.nCopies(gets, new ReadResult.Absent(7)));
    }

    List<ReadOperation> reads() {
      return ReadFrames.readRequest(CallFrames.reader(frame)).operations();
    }

    /** All gets found values of that size. */
    void found(int valueBytes) {
      read(Collections.nCopies(reads().size(), value(valueBytes)));
    }

    void read(List<ReadResult> results) {
      ByteWriter out = new ByteWriter(64);
      ReadFrames.writeReply(new Reply.Results<>(results), out);
      promise.complete(Buffer.buffer(out.toByteArray()));
    }

    void failed(ErrorCode code, String leader) {
      answer(new Reply.Failed<>(code, "told so", leader));
    }

    void lost(ErrorCode code) {
      promise.fail(new QuorateException(code, "the call failed"));
    }
  }

  final List<Call> calls = new ArrayList<>();

  /** The last probe of each node. */
  final Map<String, Promise<Object>> probes = new HashMap<>();

  /** What a get finds. */
  static ReadResult value(int bytes) {
    return new ReadResult.Found(new Entry(new byte[] {'k'}, new byte[bytes], 7, 7, 1));
  }

  @Override
  @SuppressWarnings("unchecked")
  public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
    Promise<Object> promise = Promise.promise();
    if (method.equals(ReplicaProbe.METHOD)) {
      probes.put(nodeId, promise);
    } else {
      calls.add(new Call(nodeId, (Buffer) request, promise, timeoutMs));
    }
    return (Future<R>) promise.future();
  }

  Call last() {
    return calls.get(calls.size() - 1);
  }
}
