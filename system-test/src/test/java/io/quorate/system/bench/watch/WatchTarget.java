package io.quorate.system.bench.watch;

import io.netty.channel.EventLoop;
import io.quorate.system.bench.QuorateSide;
import io.quorate.system.bench.Side;
import java.net.URI;
import java.util.function.Supplier;

/**
 * A cluster and a way to watch it.
 *
 * @param putPath the method that puts are sent to
 * @param swarm opens watches of one prefix
 */
record WatchTarget(
    String name, Side side, URI url, String putPath, Supplier<String> authorization, Swarm swarm) {
  /** HTTP/2 connections that gRPC's watches share. */
  static final int CONNECTIONS = 20;

  /** Makes watches that are not open yet. */
  interface Swarm {
    WatcherPool of(EventLoop loop, int count, String prefix, Arrivals arrivals);
  }

  /** As browsers and most libraries read events, from servers that speak it. */
  static WatchTarget eventsByHttp2(QuorateSide side) {
    return quorate(
        "Quorate, server-sent events over HTTP/2",
        side,
        (loop, count, prefix, arrivals) ->
            new Http2Watchers(
                loop,
                side.cluster().url(),
                WatchCall.events(side.authorization(), prefix),
                count,
                CONNECTIONS,
                arrivals));
  }

  /** A connection for each watch. */
  static WatchTarget events(QuorateSide side) {
    return quorate(
        "Quorate, server-sent events over HTTP/1.1",
        side,
        (loop, count, prefix, arrivals) ->
            new SseWatchers(
                loop,
                side.cluster().url(),
                side.authorization(),
                count,
                watcher -> "prefix=" + prefix,
                arrivals));
  }

  static WatchTarget grpc(QuorateSide side) {
    return quorate(
        "Quorate, gRPC",
        side,
        (loop, count, prefix, arrivals) ->
            new Http2Watchers(
                loop,
                side.cluster().url(),
                WatchCall.quoratePrefix(side.authorization(), watcher -> prefix),
                count,
                CONNECTIONS,
                arrivals));
  }

  private static WatchTarget quorate(String name, QuorateSide side, Swarm swarm) {
    return new WatchTarget(
        name, side, side.cluster().url(), "/quorate.v1.Kv/Put", side::authorization, swarm);
  }

  static WatchTarget etcd(String name, Side side) {
    URI url = side.etcdUrl();
    return new WatchTarget(
        name,
        side,
        url,
        "/etcdserverpb.KV/Put",
        () -> "",
        (loop, count, prefix, arrivals) ->
            new Http2Watchers(
                loop, url, WatchCall.etcdPrefix(prefix), count, CONNECTIONS, arrivals));
  }
}
