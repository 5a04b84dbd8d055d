package io.quorate.cli;

import io.quorate.client.QuorateClient;

/** Looks for the history that a command is about to discard. */
public final class EarlierVersions {
  private EarlierVersions() {}

  /** Whether keys with the prefix have or may have versions, also if all of them are deleted. */
  public static boolean mayExist(QuorateClient client, byte[] prefix) {
    return client
        .browse()
        .changes(prefix, false, null, 1)
        .anyMatch(page -> page.isPartial() || !page.items().isEmpty());
  }
}
