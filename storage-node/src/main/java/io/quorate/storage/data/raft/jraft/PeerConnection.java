package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.google.protobuf.Message;
import io.quorate.storage.data.raft.transport.FramePayload;
import io.quorate.storage.data.raft.transport.RequestHandler;
import io.quorate.storage.data.raft.transport.ServerStream;
import java.io.IOException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A peer's stream as JRaft's processors see it. Thread-safe. */
final class PeerConnection implements Connection, RequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);

  /** JRaft's number for "busy": see RaftError.EBUSY. */
  private static final int BUSY = 1009;

  private final ServerStream stream;
  private final RequestProcessors processors;
  private final ConcurrentMap<String, Object> attributes = new ConcurrentHashMap<>();

  PeerConnection(ServerStream stream, RequestProcessors processors) {
    this.stream = stream;
    this.processors = processors;
  }

  @Override
  public void request(long call, int kind, FramePayload payload) throws IOException {
    RaftMessage type = RaftMessage.byNumber(kind);
    if (type == null) {
      throw new IOException("unknown kind " + kind);
    }
    Message message = payload.parse(type.requestParser());
    Call context = new Call(type, call);
    try {
      processors.handle(type, message, context);
    } catch (RuntimeException | AssertionError e) {
      // A full queue, or a replica that is just closing (JRaft asserts that it exists).
      LOG.debug("a {} call of node {} was rejected", type, stream.peer(), e);
      context.sendResponse(
          ErrorResponse.newBuilder().setErrorCode(BUSY).setErrorMsg(e.toString()).build());
    }
  }

  @Override
  public void closed() {
    processors.closed(stream.peer(), this);
  }

  @Override
  public void close() {
    stream.close("JRaft closed it");
  }

  @Override
  public @Nullable Object getAttribute(String key) {
    return attributes.get(key);
  }

  @Override
  public void setAttribute(String key, Object value) {
    attributes.put(key, value);
  }

  @Override
  public @Nullable Object setAttributeIfAbsent(String key, Object value) {
    return attributes.putIfAbsent(key, value);
  }

  private final class Call implements RpcContext {
    private final RaftMessage type;
    private final long id;
    private final AtomicBoolean answered = new AtomicBoolean();

    Call(RaftMessage type, long id) {
      this.type = type;
      this.id = id;
    }

    @Override
    public void sendResponse(Object response) {
      if (answered.compareAndSet(false, true)) {
        boolean error = response instanceof ErrorResponse && type != RaftMessage.PING;
        int kind = error ? RaftMessage.ERROR_REPLY : type.number() | RaftMessage.REPLY;
        stream.reply(id, kind, (Message) response);
      }
    }

    @Override
    public Connection getConnection() {
      return PeerConnection.this;
    }

    @Override
    public String getRemoteAddress() {
      return stream.peer();
    }
  }
}
