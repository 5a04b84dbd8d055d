package io.quorate.cli.push;

import io.quorate.cli.CliException;

/** A line of a file, numbered from 1. */
record SourceLine(String file, int number) {
  CliException error(String reason) {
    return CliException.error(this + ": " + reason);
  }

  @Override
  public String toString() {
    return file + ", line " + number;
  }
}
