package io.quorate.spring;

import io.quorate.client.QuorateClient;
import io.quorate.spring.QuorateProperties.ConfigSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.util.StringUtils;

/** Resolves an import to its folders, of which a later one overrides an earlier one. */
final class FolderResolver implements ConfigDataLocationResolver<FolderResource> {
  static final String SCHEME = "quorate:";

  private final Log log;

  FolderResolver(DeferredLogFactory logs) {
    log = logs.getLog(FolderResolver.class);
  }

  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return location.hasPrefix(SCHEME);
  }

  /** Every folder waits for the profiles, which select its documents. */
  @Override
  public List<FolderResource> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return List.of();
  }

  @Override
  public List<FolderResource> resolveProfileSpecific(
      ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
    QuorateProperties properties = QuorateProperties.bind(context.getBinder());
    ConfigSettings config = properties.config();
    String paths = location.getNonPrefixedValue(SCHEME);
    if (!config.enabled()) {
      // Spring rejects a required location without a resource.
      return List.of(new FolderResource(paths, false, null));
    }
    if (properties.url().isEmpty()) {
      if (!location.isOptional()) {
        throw new IllegalStateException(
            "can't import " + location + ": set quorate.url or QUORATE_URL");
      }
      log.warn("quorate.url is not set, skipping import=" + location);
      return List.of();
    }
    FolderParser parser =
        new FolderParser(
            config.format(),
            config.dataKey(),
            names(config, context.getBinder()),
            profiles.getAccepted());
    QuorateClient client = properties.newClient();
    return bases(paths, config, parser.names())
        .flatMap(base -> withProfiles(base, config, parser.profiles()))
        .distinct()
        .map(prefix -> new ConfigFolder(prefix, client, parser, config.watch().enabled()))
        .map(folder -> new FolderResource(folder.prefix(), !location.isOptional(), folder))
        .toList();
  }

  private static List<String> names(ConfigSettings config, Binder binder) {
    String own =
        config.name() != null
            ? config.name()
            : binder.bind("spring.application.name", String.class).orElse(config.defaultContext());
    return Stream.of(config.defaultContext(), own).distinct().toList();
  }

  private static Stream<String> bases(String paths, ConfigSettings config, List<String> names) {
    if (!paths.isBlank()) {
      return Stream.of(StringUtils.tokenizeToStringArray(paths, ";"));
    }
    return config.format() == ConfigFormat.FILES
        ? Stream.of(config.prefix())
        : names.stream().map(name -> asPrefix(config.prefix()) + name);
  }

  private static Stream<String> withProfiles(
      String base, ConfigSettings config, List<String> profiles) {
    List<String> folders = new ArrayList<>(List.of(base));
    for (String profile : profiles) {
      // An application without profiles needs the right to read only the folder that it names.
      if (config.format() != ConfigFormat.FILES && !profile.equals("default")) {
        folders.add(
            StringUtils.trimTrailingCharacter(base, '/') + config.profileSeparator() + profile);
      }
    }
    return folders.stream().map(FolderResolver::asPrefix);
  }

  private static String asPrefix(String folder) {
    return folder.isEmpty() || folder.endsWith("/") ? folder : folder + "/";
  }
}
