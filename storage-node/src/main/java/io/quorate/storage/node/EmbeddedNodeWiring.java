package io.quorate.storage.node;

import io.quorate.runtime.settings.EmbeddedServer;
import io.quorate.storage.platform.config.NodeConfigFile;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** The storage node of {@code quorate test-server}. */
public final class EmbeddedNodeWiring implements EmbeddedServer {
  @Override
  public Kind kind() {
    return Kind.NODE;
  }

  @Override
  public BooleanSupplier start(Path configFile, Map<String, String> variables) {
    StorageNode node = StorageNode.start(NodeConfigFile.open(configFile, variables));
    return () -> node.readiness().isReady();
  }
}
