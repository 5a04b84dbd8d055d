package io.quorate.gateway.http;

import io.quorate.gateway.vertx.RoutingContexts;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;

/**
 * Reads the body of a request for a {@link RouteModule}, as it was sent. Vert.x's own handler also
 * decodes forms, with limits of its own, and does not respond when one is exceeded. On the
 * request's event loop only.
 */
public final class BoundedBody {
  public static final int MAX_BYTES = 64 << 10;

  // The routes of these paths read their larger bodies themselves, once they know the caller.
  private static final String UPLOADS = "/admin/v1/backup-uploads/";
  private static final String SECRETS = "/admin/v1/secrets/rotate";

  private final RoutingContext context;
  private final Buffer body = Buffer.buffer();

  private BoundedBody(RoutingContext context) {
    this.context = context;
  }

  /**
   * Passes the request on when its body has arrived.
   *
   * @throws QuorateException when the headers announce a body that is encoded or too large
   */
  public static void read(RoutingContext context) {
    HttpServerRequest request = context.request();
    if ((request.method().equals(HttpMethod.PUT) && context.normalizedPath().startsWith(UPLOADS))
        || (request.method().equals(HttpMethod.POST) && context.normalizedPath().equals(SECRETS))) {
      context.next();
      return;
    }
    Bodies.accept(request, MAX_BYTES);
    if (request.version() != HttpVersion.HTTP_2
        && !request.headers().contains(HttpHeaders.CONTENT_LENGTH)
        && !request.headers().contains(HttpHeaders.TRANSFER_ENCODING)) {
      context.next();
      return;
    }
    BoundedBody reader = new BoundedBody(context);
    request
        .handler(reader::append)
        .exceptionHandler(failure -> Bodies.malformed(failure).ifPresent(context::fail))
        .endHandler(ended -> reader.end())
        .resume();
  }

  private void append(Buffer chunk) {
    if (context.failed()) {
      return;
    }
    if (body.length() + chunk.length() > MAX_BYTES) {
      context.fail(Bodies.tooLarge(MAX_BYTES));
    } else {
      body.appendBuffer(chunk);
    }
  }

  private void end() {
    if (!context.failed()) {
      RoutingContexts.setBody(context, body);
      context.next();
    }
  }
}
