package io.quorate.gateway.watch;

import io.quorate.gateway.data.GrpcReply;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.WatchMessages;
import io.quorate.model.watch.WatchResponses;
import io.quorate.proto.error.QuorateException;
import io.quorate.v1.WatchResponse;
import io.quorate.v1.WatchStatus;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A watch as a gRPC stream; a page for many watchers is serialized once. */
final class GrpcSink implements StatusSink {
  private static final int WRITE_QUEUE_BYTES = 64 << 10;

  /** The only way by which the stream is ended. */
  private final GrpcReply<WatchResponse> reply;

  private final BufferBudget.Share queued;
  private @Nullable WatchStatus status;

  GrpcSink(GrpcReply<WatchResponse> reply, BufferBudget.Share queued) {
    this.reply = reply;
    this.queued = queued;
  }

  @Override
  public void setStatus(WatchStatus next) {
    status = next;
  }

  @Override
  public void begin(Positions at, Runnable whenGone) {
    reply.whenGone(whenGone);
    if (!reply.isOver()) {
      reply.bound(WRITE_QUEUE_BYTES);
      progress(at);
    }
  }

  @Override
  public void changes(WatchPage page) {
    page.messages(GrpcSink::messages).forEach(this::write);
  }

  private static List<Buffer> messages(WatchPage page) {
    List<Buffer> messages = new ArrayList<>(1);
    WatchResponses.pack(
        page.before(),
        page.transactions(),
        page.after(),
        response -> messages.add(Buffer.buffer(response.toByteArray())));
    return messages;
  }

  @Override
  public void progress(Positions at) {
    WatchResponse progress = WatchMessages.progress(at);
    if (status != null) {
      progress = progress.toBuilder().setStatus(status).build();
    }
    write(Buffer.buffer(progress.toByteArray()));
  }

  @Override
  public void end(QuorateException why, Positions at) {
    reply.failStream(why);
  }

  @Override
  public void cut() {
    reply.cut();
  }

  @Override
  public boolean isFull() {
    return reply.isFull();
  }

  @Override
  public void whenDrained(Runnable task) {
    reply.whenDrained(task);
  }

  private void write(Buffer message) {
    if (reply.isOver()) {
      return;
    }
    queued.sending(message.length(), reply.send(WatchResponse.getDefaultInstance(), message));
  }

  @Override
  public HttpConnection connection() {
    return reply.connection();
  }
}
