package io.quorate.storage.control.autopilot;

import io.quorate.internal.v1.ObservedGroup;

/** The data and the load above which the autopilot relieves a group. */
public record GroupCapacity(long bytes, long operationsPerSecond) {
  boolean isExceededBy(ObservedGroup group) {
    return group.getDataBytes() > bytes || group.getOperationsPerSecond() > operationsPerSecond;
  }

  /** Data and load as one number, so that balancing one of them never undoes the other. */
  double weight(long dataBytes, long operations) {
    return (double) dataBytes / bytes + (double) operations / operationsPerSecond;
  }
}
