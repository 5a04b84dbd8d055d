package io.quorate.spring;

import io.quorate.client.LiveMap;
import io.quorate.client.QuorateClient;

/** An imported prefix, the means to read it, and the state that its sources show. Thread-safe. */
final class ConfigFolder {
  private final String prefix;
  private final QuorateProperties settings;
  private final QuorateClient client;
  private final FolderParser parser;
  private volatile FolderState state = FolderState.UNREADABLE;

  ConfigFolder(
      String prefix, QuorateProperties settings, QuorateClient client, FolderParser parser) {
    this.prefix = prefix;
    this.settings = settings;
    this.client = client;
    this.parser = parser;
  }

  String prefix() {
    return prefix;
  }

  QuorateProperties settings() {
    return settings;
  }

  boolean isWatched() {
    return settings.config().watch().enabled();
  }

  LiveMap open() {
    return client.kv().liveMap(prefix);
  }

  FolderState read(LiveMap map) {
    return parser.parse(map.snapshot());
  }

  FolderState state() {
    return state;
  }

  void show(FolderState next) {
    state = next;
  }
}
