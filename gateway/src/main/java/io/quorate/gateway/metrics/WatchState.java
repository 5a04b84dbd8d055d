package io.quorate.gateway.metrics;

/** The state of a watch. */
public enum WatchState {
  /** The watch is caught up, and receives changes as they happen. */
  LIVE,
  /** The watch is catching up from history: its client is slow, or has resumed. */
  BEHIND
}
