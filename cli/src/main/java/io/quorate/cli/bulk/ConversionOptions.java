package io.quorate.cli.bulk;

import picocli.CommandLine.Option;

/** The options for exports of etcd and Consul. */
final class ConversionOptions {
  @Option(
      names = "--skip-oversized",
      description =
          "Leave out keys of etcd or Consul that exceed the size limits, instead of failing.")
  boolean skipOversized;

  @Option(
      names = "--allow-empty-values",
      description =
          "Accept etcd JSON in which all values are empty, as with etcdctl's --keys-only.")
  boolean allowEmptyValues;
}
