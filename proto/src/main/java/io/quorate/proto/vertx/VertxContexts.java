package io.quorate.proto.vertx;

import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.http.HttpServerRequestInternal;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** What the public interface of a Vert.x context lacks. */
public final class VertxContexts {
  private VertxContexts() {}

  /** Creates a context on the next event loop, even if the caller already has one. */
  public static Context create(Vertx vertx) {
    return ((VertxInternal) vertx).createEventLoopContext();
  }

  /** The context that runs all callbacks of a request; null if Vert.x has not made the request. */
  public static @Nullable Context of(HttpServerRequest request) {
    return request instanceof HttpServerRequestInternal internal ? internal.context() : null;
  }

  public static EventLoop eventLoop(Context context) {
    return ((ContextInternal) context).nettyEventLoop();
  }

  /** Runs a task on a context, and at once if this is its thread. */
  public static void emit(Context context, Runnable task) {
    ((ContextInternal) context).emit(task, Runnable::run);
  }

  /** Runs a task on this thread, with a context as the current one. */
  public static void dispatch(Context context, Runnable task) {
    ((ContextInternal) context).dispatch(task);
  }

  /** Creates a promise whose listeners run on the current context, if there is one. */
  public static <T> Promise<T> promise() {
    ContextInternal context = ContextInternal.current();
    return context == null ? Promise.promise() : context.promise();
  }

  /** Attaches a value to the context of one request. {@link Context#put} shares it with all. */
  public static <T> void putLocal(Context context, Class<T> type, T value) {
    context.getLocal(ContextInternal.LOCAL_MAP, ConcurrentHashMap::new).put(type, value);
  }

  /** Allocates nothing for a context without values. */
  public static <T> @Nullable T local(Context context, Class<T> type) {
    Map<Object, Object> locals = context.getLocal(ContextInternal.LOCAL_MAP);
    return locals == null ? null : type.cast(locals.get(type));
  }
}
