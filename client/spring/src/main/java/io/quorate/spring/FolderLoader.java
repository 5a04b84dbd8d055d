package io.quorate.spring;

import io.quorate.client.LiveMap;
import io.quorate.proto.error.QuorateException;
import java.util.List;
import java.util.Map;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.logging.DeferredLogFactory;

/** Reads a folder's first state. It uses a live map, because a scan could see half of a restore. */
final class FolderLoader implements ConfigDataLoader<FolderResource> {
  private final Log log;

  FolderLoader(DeferredLogFactory logs) {
    log = logs.getLog(FolderLoader.class);
  }

  @Override
  public ConfigData load(ConfigDataLoaderContext context, FolderResource resource) {
    if (resource.folder == null) {
      return ConfigData.EMPTY;
    }
    return new ConfigData(
        List.of(read(resource.folder, resource.isRequired)),
        ConfigData.Option.IGNORE_IMPORTS,
        ConfigData.Option.IGNORE_PROFILES);
  }

  private FolderPropertySource read(ConfigFolder folder, boolean isRequired) {
    try (LiveMap map = folder.open()) {
      FolderPropertySource source = folder.read(map);
      log.info(
          "configuration loaded prefix=%s properties=%s"
              .formatted(folder.prefix(), source.getSource().size()));
      return source;
    } catch (QuorateException e) {
      if (isRequired) {
        throw new IllegalStateException(
            "can't import quorate:%s: %s; check quorate.url and quorate.token, or make the import optional"
                .formatted(folder.prefix(), e.detail()),
            e);
      }
      log.warn(
          "optional configuration is unreadable, continuing without it prefix=%s error=%s"
              .formatted(folder.prefix(), e.detail()));
      return new FolderPropertySource(folder, Map.of(), false);
    }
  }
}
