package io.quorate.spring;

import io.quorate.client.LiveMap;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.List;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.logging.DeferredLogFactory;

/** Reads a folder's first state. It uses a live map, because a scan could see half of a restore. */
final class FolderLoader implements ConfigDataLoader<FolderResource> {
  private static final ConfigData.Options PLAIN =
      ConfigData.Options.of(ConfigData.Option.IGNORE_IMPORTS, ConfigData.Option.IGNORE_PROFILES);

  /** Spring moves such a source above the profile files, and so above all other folders. */
  private static final ConfigData.Options OF_PROFILE =
      PLAIN.with(ConfigData.Option.PROFILE_SPECIFIC);

  private final Log log;

  FolderLoader(DeferredLogFactory logs) {
    log = logs.getLog(FolderLoader.class);
  }

  @Override
  public ConfigData load(ConfigDataLoaderContext context, FolderResource resource) {
    ConfigFolder folder = resource.folder;
    if (folder == null) {
      return ConfigData.EMPTY;
    }
    folder.show(read(folder, resource));
    var whole = new FolderPropertySource(folder, false);
    if (resource.isOfProfile) {
      return new ConfigData(List.of(whole), source -> OF_PROFILE);
    }
    return new ConfigData(
        folder.settings().config().format() == ConfigFormat.FILES
            ? List.of(whole, new FolderPropertySource(folder, true))
            : List.of(whole),
        source -> source.equals(whole) ? PLAIN : OF_PROFILE);
  }

  private FolderState read(ConfigFolder folder, FolderResource resource) {
    try (LiveMap map = folder.open()) {
      FolderState state = folder.read(map);
      log.info(
          "configuration loaded prefix=%s properties=%s"
              .formatted(folder.prefix(), state.properties().size()));
      state.warnings().forEach(log::warn);
      return state;
    } catch (QuorateException e) {
      if (resource.isRequired) {
        throw new IllegalStateException(
            "can't import %s: %s; %s".formatted(resource, e.detail(), remedy(resource, e)), e);
      }
      log.warn(
          "optional configuration is unreadable, continuing without it prefix=%s error=%s"
              .formatted(folder.prefix(), e.detail()));
      return FolderState.UNREADABLE;
    }
  }

  private static String remedy(FolderResource resource, QuorateException failure) {
    if (failure.code() == ErrorCode.PERMISSION_DENIED) {
      return (resource.isOfProfile ? "each active profile has its own folder, so " : "")
          + "grant the right with `quorate role update ROLE --add --read '%s'`"
              .formatted(resource.prefix);
    }
    return failure.code() == ErrorCode.UNAUTHENTICATED
        ? "check quorate.token, quorate.token-file or quorate.issuer-token-file"
        : "check quorate.url, or make the import optional";
  }
}
