package io.quorate.client;

/**
 * The result of an increment.
 *
 * @param count the counter's new value
 */
public record Counted(long count, WriteResult write) implements TransactionResult.Step {}
