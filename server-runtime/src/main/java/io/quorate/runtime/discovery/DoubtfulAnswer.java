package io.quorate.runtime.discovery;

import io.quorate.proto.config.HostPort;
import java.util.List;

/** Fails a lookup whose addresses can be used, but may not be all. */
final class DoubtfulAnswer extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient List<HostPort> addresses;

  DoubtfulAnswer(String reason, List<HostPort> addresses) {
    super(reason);
    this.addresses = List.copyOf(addresses);
  }

  List<HostPort> addresses() {
    return addresses;
  }
}
