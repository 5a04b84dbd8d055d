package io.quorate.storage.platform.identity;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * The secret that the nodes of a cluster share, sent in a header of each call between them.
 *
 * <p>It replaces mutual TLS where that is off, and is sent in addition otherwise. Compared in
 * constant time.
 */
public record ClusterKey(String headerValue) {
  public static final String HEADER = "quorate-cluster-key";

  public ClusterKey {
    if (headerValue.isEmpty()) {
      throw new IllegalArgumentException("the cluster key is empty");
    }
  }

  public boolean matches(@Nullable String presented) {
    return presented != null
        && MessageDigest.isEqual(
            headerValue.getBytes(StandardCharsets.UTF_8),
            presented.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String toString() {
    return "ClusterKey[hidden]";
  }
}
