package io.quorate.proto.op;

/**
 * Selects which changes a watch delivers, and whether with previous values.
 *
 * @param puts includes puts that leave the value unchanged
 * @param deletes includes expired keys
 * @param previousValues includes the values that were replaced or deleted
 * @param transactions includes the parts of transactions over several groups that have no selected
 *     change
 * @param isAtomic ends the watch at the changes of a pause, which no event can hold, as {@code
 *     transactions} does; it needs the format level {@code SAFE_DEFAULTS}
 */
public record ChangeFilter(
    boolean puts, boolean deletes, boolean previousValues, boolean transactions, boolean isAtomic) {
  public static final ChangeFilter ALL = new ChangeFilter(true, true, false);

  public ChangeFilter(boolean puts, boolean deletes, boolean previousValues) {
    this(puts, deletes, previousValues, false, false);
  }

  public ChangeFilter atomic() {
    return new ChangeFilter(puts, deletes, previousValues, transactions, true);
  }

  public boolean wants(Change change) {
    return change.isPut() ? puts : deletes;
  }
}
