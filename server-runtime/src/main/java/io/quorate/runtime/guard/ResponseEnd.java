package io.quorate.runtime.guard;

import io.quorate.proto.vertx.VertxContexts;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task once, when a response ends or can no longer be sent. It then holds nothing, because
 * an idle connection keeps the one of its last request.
 */
final class ResponseEnd implements Handler<Void> {
  private @Nullable Context context;
  private @Nullable Runnable task;

  ResponseEnd(@Nullable Context context, Runnable task) {
    this.context = context;
    this.task = task;
  }

  @Override
  public void handle(@Nullable Void ended) {
    Runnable once = task;
    task = null;
    context = null;
    if (once != null) {
      once.run();
    }
  }

  /** Notes that the request's stream or connection has closed. */
  void closed() {
    if (context == null) {
      handle(null);
    } else {
      VertxContexts.emit(context, () -> handle(null));
    }
  }
}
