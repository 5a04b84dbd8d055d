package io.quorate.spring;

import io.quorate.client.QuorateClient;
import io.quorate.spring.QuorateProperties.ConfigSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

  /** The settings of each folder's first import. Spring creates a resolver for each start. */
  private final Map<String, QuorateProperties> resolved = new HashMap<>();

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
      return List.of(FolderResource.skipped(paths));
    }
    List<String> names = names(config, context.getBinder());
    List<String> bases = new ArrayList<>(bases(location, config, names));
    List<ConfigDataLocation> repeated = ProfileImports.find(context, profiles.getAccepted());
    repeated.forEach(later -> bases.removeAll(bases(later, config, names)));
    if (bases.isEmpty()) {
      // Without a resource, Spring checks that the same location is really loaded later.
      return repeated.contains(location) ? List.of() : List.of(FolderResource.skipped(paths));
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
        new FolderParser(config.format(), config.dataKey(), names, profiles.getAccepted());
    QuorateClient client = properties.newClient();
    List<FolderResource> resources = new ArrayList<>();
    for (String prefix : prefixes(bases, config, parser.profiles())) {
      requireOneConnection(prefix, properties);
      var folder = new ConfigFolder(prefix, properties, client, parser);
      resources.add(
          new FolderResource(prefix, !location.isOptional(), !bases.contains(prefix), folder));
    }
    return List.copyOf(resources);
  }

  private void requireOneConnection(String prefix, QuorateProperties properties) {
    QuorateProperties first = resolved.putIfAbsent(prefix, properties);
    if (first != null && !first.hasConnectionOf(properties)) {
      throw new IllegalStateException(
          "can't import quorate:%s twice with different URLs or tokens; keep only one of the imports"
              .formatted(prefix));
    }
  }

  private static List<String> names(ConfigSettings config, Binder binder) {
    String own =
        config.name() != null
            ? config.name()
            : binder.bind("spring.application.name", String.class).orElse(config.defaultContext());
    return Stream.of(config.defaultContext(), own).distinct().toList();
  }

  private static List<String> bases(
      ConfigDataLocation location, ConfigSettings config, List<String> names) {
    String paths = location.getNonPrefixedValue(SCHEME);
    if (!paths.isBlank()) {
      return Stream.of(StringUtils.tokenizeToStringArray(paths, ";"))
          .map(FolderResolver::asPrefix)
          .toList();
    }
    return config.format() == ConfigFormat.FILES
        ? List.of(asPrefix(config.prefix()))
        : names.stream().map(name -> asPrefix(asPrefix(config.prefix()) + name)).toList();
  }

  private static List<String> prefixes(
      List<String> bases, ConfigSettings config, List<String> profiles) {
    return bases.stream()
        .flatMap(base -> withProfiles(base, config, profiles))
        .distinct()
        .sorted(Comparator.comparing(prefix -> !bases.contains(prefix)))
        .toList();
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
