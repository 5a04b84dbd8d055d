package io.quorate.gateway.watch;

import io.quorate.v1.WatchStatus;

/** A stream whose progress notifications can carry the status of an atomic watch. */
interface StatusSink extends WatchSink {
  /** Sets the status for all later notifications, including the one that begins the stream. */
  void setStatus(WatchStatus status);
}
