package io.quorate.cli.output;

/** Output formats. Tables are human-readable and may change; the others are stable. */
public enum Format {
  TABLE,
  JSON,
  JSONL,
  YAML
}
