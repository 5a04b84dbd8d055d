package io.quorate.cli.output;

/** Streams rows, so that a large result is not held in memory. Not thread-safe. */
public interface RowWriter<T> {
  void write(T row);

  /** Ends the output. After a failure it is not called, so that no document looks complete. */
  void end();
}
