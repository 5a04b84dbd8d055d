package io.quorate.storage.control.autopilot;

import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedTenant;

/** The data and the load above which the autopilot relieves a group. */
public record GroupCapacity(long bytes, long operationsPerSecond) {
  /** An overload ends only below this part of the capacity, so that it does not come and go. */
  private static final double RELIEVED = 0.8;

  boolean isRelieved(ObservedGroup group) {
    return load(group) < RELIEVED * operationsPerSecond;
  }

  boolean isExceededBy(ObservedGroup group) {
    return group.getDataBytes() > bytes || isOverloaded(group);
  }

  boolean isOverloaded(ObservedGroup group) {
    return load(group) > operationsPerSecond;
  }

  /** Operations a second, weighted by their work. A leader of 0.5.0 reports only their number. */
  static long load(ObservedGroup group) {
    return Math.max(group.getLoad(), group.getOperationsPerSecond());
  }

  static long load(ObservedTenant tenant) {
    return Math.max(tenant.getLoad(), tenant.getOperationsPerSecond());
  }

  /** Data and load as one number, so that balancing one of them never undoes the other. */
  double weight(long dataBytes, long load) {
    return (double) dataBytes / bytes + (double) load / operationsPerSecond;
  }
}
