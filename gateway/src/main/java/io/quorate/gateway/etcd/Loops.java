package io.quorate.gateway.etcd;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Iterator;
import java.util.function.Function;
import java.util.function.Supplier;

/** Asynchronous loops that take no stack or heap for each round, unlike recursive composition. */
final class Loops {
  private Loops() {}

  /** Repeats a step until it yields false or fails. */
  static Future<Void> whileTrue(Supplier<Future<Boolean>> step) {
    Promise<Void> ended = Promise.promise();
    repeat(step, ended);
    return ended.future();
  }

  private static void repeat(Supplier<Future<Boolean>> step, Promise<Void> ended) {
    Future<Boolean> round;
    do {
      round = Future.succeededFuture().compose(now -> step.get());
    } while (round.succeeded() && round.result());
    round.onComplete(
        continues -> {
          if (continues) {
            repeat(step, ended);
          } else {
            ended.complete();
          }
        },
        ended::fail);
  }

  /** Runs an action for each item, one after the other. */
  static <T> Future<Void> forEach(Iterable<T> items, Function<T, Future<?>> action) {
    Iterator<T> next = items.iterator();
    return whileTrue(
        () -> next.hasNext() ? action.apply(next.next()).map(true) : Future.succeededFuture(false));
  }
}
