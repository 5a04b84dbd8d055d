package io.quorate.cli.bench.load;

import io.netty.channel.EventLoop;

/**
 * Opens links to one kind of server. A new target of the load generator usually plugs its request
 * encoding into the HTTP/1.1 or the gRPC implementation.
 */
public interface Protocol {
  /** Starts opening a link. This call and all callbacks run on the event loop. */
  Link open(EventLoop loop, Link.Owner owner);
}
