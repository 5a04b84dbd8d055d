package io.quorate.gateway.etcd.rpc;

import io.quorate.proto.auth.Principal;

/**
 * The authenticated client of a call. Tokens and roles can change during a stream, so each use
 * authenticates it again.
 */
@FunctionalInterface
public interface Caller {
  /**
   * The caller with its current rights.
   *
   * @throws io.quorate.proto.error.QuorateException UNAUTHENTICATED if it has lost its access
   */
  Principal current();
}
