package io.quorate.gateway.http;

import io.quorate.proto.vertx.ForwardingRequest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * A HEAD request over HTTP/2: its response has no body, whatever the route writes (RFC 9110
 * §9.3.2). Vert.x leaves bodies out over HTTP/1.1 only, and a client that gets one resets the
 * stream.
 */
public final class HeadRequest extends ForwardingRequest {
  private final HttpServerResponse response;

  private HeadRequest(HttpServerRequest request) {
    super(request);
    HttpServerResponse real = request.response();
    response =
        (HttpServerResponse)
            Proxy.newProxyInstance(
                HeadRequest.class.getClassLoader(),
                new Class<?>[] {HttpServerResponse.class},
                (proxy, method, arguments) -> call(real, proxy, method, arguments));
  }

  /** Wraps a HEAD request over HTTP/2; returns any other request unchanged. */
  public static HttpServerRequest of(HttpServerRequest request) {
    return HttpMethod.HEAD.equals(request.method()) && request.version() == HttpVersion.HTTP_2
        ? new HeadRequest(request)
        : request;
  }

  @Override
  public HttpServerResponse response() {
    return response;
  }

  @SuppressWarnings("ReferenceEquality") // A fluent call returns its own object.
  private static Object call(
      HttpServerResponse real, Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    if (method.getName().equals("write")) {
      return Future.succeededFuture();
    }
    if (method.getName().equals("end") && arguments != null) {
      Buffer body =
          arguments[0] instanceof Buffer bytes ? bytes : Buffer.buffer((String) arguments[0]);
      if (!real.isChunked() && !real.headers().contains(HttpHeaders.CONTENT_LENGTH)) {
        real.putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length()));
      }
      return real.end();
    }
    try {
      Object result = method.invoke(real, arguments);
      return result == real ? proxy : result;
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }
}
