package io.quorate.cli.bulk;

import java.io.IOException;

/**
 * A key of etcd or Consul.
 *
 * @param leaseId etcd's lease; 0 for none
 * @param hasFlags whether Consul's flags are not 0
 */
record ForeignRecord(byte[] key, byte[] value, long leaseId, boolean hasFlags) {
  /** Receives the records of an export. */
  interface Sink {
    void accept(ForeignRecord record) throws IOException;
  }
}
