package io.quorate.proto.etcd;

import java.io.IOException;

/** A file that is not a usable snapshot of etcd. The message is written for users. */
public final class InvalidSnapshotException extends IOException {
  InvalidSnapshotException(String message) {
    super(message);
  }

  static InvalidSnapshotException damaged(String what) {
    return new InvalidSnapshotException("the etcd snapshot is damaged: " + what);
  }
}
