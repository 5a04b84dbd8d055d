package io.quorate.cli.bench.load;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A connection, or a set of them, with a fixed number of operations in flight. It connects and
 * reconnects by itself. Runs on one event loop.
 */
public interface Link {
  /** The maximum number of operations in flight. */
  int capacity();

  boolean isOpen();

  /** Buffers the request of {@code call} until a flush. The owner gets its outcome later. */
  void send(CallSlot call);

  /** Writes the buffered requests to the connection. */
  void flush();

  /** Stops waiting for the response, and reports the error to the owner. */
  void abandon(CallSlot call, String error);

  void close();

  /** Starts operations on a link, and receives their outcomes. */
  interface Owner {
    /** The link is open. After a reconnect, all earlier operations have ended. */
    void ready(Link link);

    /** The link could not connect; it will retry. */
    void unreachable(Link link, IOException why);

    /**
     * An operation has ended.
     *
     * @param error null for a success, else a stable error code
     */
    void ended(CallSlot call, @Nullable String error);

    /** All available responses were read: the requests buffered meanwhile can be flushed. */
    void idle();
  }
}
