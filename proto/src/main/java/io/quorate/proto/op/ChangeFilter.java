package io.quorate.proto.op;

/**
 * Selects which changes a watch delivers, and whether with previous values.
 *
 * @param puts includes puts that leave the value unchanged
 * @param deletes includes expired keys
 * @param previousValues includes the values that were replaced or deleted
 */
public record ChangeFilter(boolean puts, boolean deletes, boolean previousValues) {
  public static final ChangeFilter ALL = new ChangeFilter(true, true, false);

  public boolean wants(Change change) {
    return change.isPut() ? puts : deletes;
  }
}
