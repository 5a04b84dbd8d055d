package io.quorate.spring;

import io.quorate.client.LiveMap;
import io.quorate.client.QuorateClient;

/** An imported prefix, and the means to read it. */
record ConfigFolder(String prefix, QuorateClient client, FolderParser parser, boolean isWatched) {
  LiveMap open() {
    return client.kv().liveMap(prefix);
  }

  FolderPropertySource read(LiveMap map) {
    return new FolderPropertySource(this, parser.parse(map.snapshot()), true);
  }
}
