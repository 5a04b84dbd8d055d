package io.quorate.gateway.etcd.rpc;

import io.quorate.proto.auth.Principal;

/** Who has made a call. A stream outlives tokens and roles, so it asks again from time to time. */
@FunctionalInterface
public interface Caller {
  /**
   * The caller with its current rights.
   *
   * @throws io.quorate.proto.error.QuorateException UNAUTHENTICATED if it has lost its access
   */
  Principal current();
}
