package io.quorate.gateway.http;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.lang.ref.WeakReference;

/**
 * Lingering close: what happens to the rest of a body after an early response. It is read and
 * dropped for a while, since closing at once resets the connection and the client may never see the
 * response.
 */
final class LingeringClose {
  static final int LINGER_MS = 2_000;
  private static final long LINGER_BYTES = 8L << 20;

  private LingeringClose() {}

  /** Nothing may reference the request after its body ends: rejections can be very numerous. */
  static void discard(HttpServerRequest request, long lingerMs) {
    long[] dropped = new long[1];
    request.handler((Buffer chunk) -> {
      dropped[0] += chunk.length();
      if (dropped[0] > LINGER_BYTES) {
        end(request);
      }
    });
    Context context = Vertx.currentContext();
    if (context != null) {
      // The timer must not keep the headers of a stream that is closed meanwhile.
      WeakReference<HttpServerRequest> lingering = new WeakReference<>(request);
      long timer =
          context
              .owner()
              .setTimer(
                  lingerMs,
                  _ -> {
                    // If it has ended, the connection may be serving the next request.
                    HttpServerRequest open = lingering.get();
                    if (open != null && !open.isEnded()) {
                      end(open);
                    }
                  });
      request.endHandler(over -> context.owner().cancelTimer(timer));
      request.exceptionHandler(gone -> context.owner().cancelTimer(timer));
    }
    request.resume();
  }

  private static void end(HttpServerRequest request) {
    if (request.version() == HttpVersion.HTTP_2) {
      request.response().reset(0);
    } else {
      request.connection().close();
    }
  }
}
