package io.quorate.runtime.guard;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Stream;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The streams of an HTTP/2 connection. A stream keeps its headers until both sides have ended it,
 * and flow control does not count them. Each stream is charged until it is authenticated itself,
 * since a proxy sends all its clients' requests on one connection.
 */
final class Http2Requests extends Http2ConnectionAdapter implements TrackedRequests {
  /** More than the decoder buffers of an incomplete frame and header block. */
  private static final int MAX_UNDECODED_BYTES = 96 << 10;

  /** The memory of a buffered frame, besides its data. */
  private static final int FRAME_BYTES = 96;

  private final AnonymousBudget budget;
  private final ChannelHandlerContext context;
  private final Http2ConnectionHandler http2;
  private final Map<Integer, Tracked> streams = new HashMap<>(2);
  private final long openedMs;
  private long received;
  private long upgradeBody;
  private long held;
  private boolean countsData;
  private boolean isUpgrading = true;

  private static final class Tracked {
    final long sinceMs;

    /** The request, while it is unauthenticated. */
    @Nullable HttpServerRequest anonymous;

    long bytes;
    long responseBytes;
    boolean isStreaming;
    Runnable whenReleased = () -> {};
    @Nullable ResponseEnd end;

    Tracked(long sinceMs) {
      this.sinceMs = sinceMs;
    }
  }

  Http2Requests(AnonymousBudget budget, ChannelHandlerContext context) {
    this.budget = budget;
    this.context = context;
    this.openedMs = budget.nowMs();
    this.http2 = (Http2ConnectionHandler) context.handler();
  }

  @Override
  public void received(int bytes) {
    received += bytes;
  }

  /**
   * The bytes so far of a request that upgrades the connection from HTTP/1; 0 once its body has
   * ended. That body bypasses the decoder.
   */
  long upgradeBytes() {
    isUpgrading = isUpgrading && context.pipeline().get(GuardedConnection.UPGRADE) != null;
    if (isUpgrading) {
      upgradeBody = received;
    }
    return isUpgrading ? received : 0;
  }

  /** A request's stream; null if it is closed. */
  private @Nullable Tracked track(HttpServerRequest request) {
    Http2Stream stream = http2.connection().stream(Math.toIntExact(request.streamId()));
    return stream == null || stream.state() == Http2Stream.State.CLOSED
        ? null
        : streams.computeIfAbsent(stream.id(), first -> new Tracked(budget.nowMs()));
  }

  @Override
  public void hold(HttpServerRequest request) {
    Tracked stream = track(request);
    if (stream != null) {
      stream.anonymous = request;
      charge(stream, GuardedConnection.heldBytes(request));
      countData();
    }
  }

  private void countData() {
    if (countsData) {
      return;
    }
    countsData = true;
    http2
        .decoder()
        .frameListener(
            new Http2FrameListenerDecorator(http2.decoder().frameListener()) {
              @Override
              public int onDataRead(
                  ChannelHandlerContext reading, int id, ByteBuf data, int padding, boolean isLast)
                  throws Http2Exception {
                Tracked stream = held == 0 ? null : streams.get(id);
                // The body of a request that has its response is dropped.
                if (stream != null
                    && stream.anonymous != null
                    && !stream.anonymous.response().ended()) {
                  charge(stream, FRAME_BYTES + data.readableBytes());
                }
                return super.onDataRead(reading, id, data, padding, isLast);
              }
            });
  }

  private void charge(Tracked stream, long bytes) {
    stream.bytes += bytes;
    held += bytes;
  }

  private void release(Tracked stream) {
    charge(stream, -stream.bytes);
    stream.anonymous = null;
  }

  @Override
  public void authenticated(HttpServerRequest request, Runnable whenReleased) {
    Tracked stream = track(request);
    if (stream == null) {
      whenReleased.run();
    } else {
      release(stream);
      stream.whenReleased = whenReleased;
    }
  }

  @Override
  public void reportClose(HttpServerRequest request, ResponseEnd end) {
    Tracked stream = track(request);
    if (stream != null) {
      stream.end = end;
    } else {
      // The route may still acquire what the end must release.
      context.executor().execute(end::closed);
    }
  }

  @Override
  public void allowStreaming(HttpServerRequest request) {
    Tracked stream = track(request);
    if (stream != null) {
      stream.isStreaming = true;
    }
  }

  @Override
  public void onStreamClosed(Http2Stream closed) {
    Tracked stream = streams.remove(closed.id());
    if (stream != null) {
      release(stream);
      stream.whenReleased.run();
      if (stream.end != null) {
        stream.end.closed();
      }
    }
  }

  @Override
  public long heldBytes(boolean isAnonymous) {
    if (!isAnonymous) {
      return held;
    }
    // The request that has upgraded a connection becomes its stream 1.
    boolean holdsUpgrade = isUpgrading || streams.containsKey(1);
    return held
        + Math.min(received, MAX_UNDECODED_BYTES)
        + (holdsUpgrade ? Http1Requests.parsedBytes(upgradeBody) : 0);
  }

  @Override
  public boolean expire() {
    List<Integer> overdue = new ArrayList<>();
    streams.forEach((id, stream) -> {
      if (stream.anonymous != null) {
        // Its client may not be reading the response.
        long written = stream.anonymous.response().bytesWritten();
        charge(stream, written - stream.responseBytes);
        stream.responseBytes = written;
      }
      if (budget.isBodyOverdue(stream.sinceMs)
          && isUnfinished(http2.connection().stream(id), stream)) {
        overdue.add(id);
      }
    });
    overdue.forEach(this::reset);
    return upgradeBytes() > 0 && budget.isBodyOverdue(openedMs);
  }

  private static boolean isUnfinished(Http2Stream state, Tracked stream) {
    // Some clients never end the request of a call whose response is a stream.
    boolean isServed =
        stream.anonymous == null
            && state.state().localSideOpen()
            && (stream.isStreaming || state.isHeadersSent());
    return state.state().remoteSideOpen() && !isServed;
  }

  @Override
  public void evict() {
    Map.copyOf(streams)
        .forEach((id, stream) -> {
          if (stream.anonymous != null) {
            release(stream);
            reset(id);
          }
        });
  }

  /** Resets a stream, and frees it without waiting for a client that may not read. */
  void reset(int id) {
    Http2Stream stream = http2.connection().stream(id);
    if (stream != null) {
      Http2Error code = stream.state().localSideOpen() ? Http2Error.CANCEL : Http2Error.NO_ERROR;
      var _ = http2.resetStream(context, id, code.code(), context.newPromise());
      stream.close();
      context.flush();
    }
  }
}
