package io.quorate.cli.output;

/** Streams rows, so that a large result is not held in memory. Not thread-safe. */
public interface RowWriter<T> extends AutoCloseable {
  void write(T row);

  /** Ends the output. */
  @Override
  void close();
}
