package io.quorate.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.StandardConfigDataResource;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.util.StringUtils;

/**
 * Looks ahead into the profile files beside an importing file. Spring loads the imports of {@code
 * application.properties} before it reads {@code application-prod.properties}. An import that the
 * profile repeats with its own connection has to wait, or it would contact the wrong cluster.
 */
final class ProfileImports {
  private static final List<String> CONNECTION =
      List.of("url", "url[0]", "token", "token-file", "issuer-token-file", "tenant", "ca");

  private ProfileImports() {}

  /** Returns the profile files' imports from Quorate, if these files change the connection. */
  static List<ConfigDataLocation> find(
      ConfigDataLocationResolverContext context, List<String> profiles) {
    if (!(context.getParent() instanceof StandardConfigDataResource parent)
        || parent.getProfile() != null) {
      return List.of();
    }
    List<PropertySource<?>> documents = new ArrayList<>();
    profiles.forEach(profile -> documents.addAll(load(parent.getResource(), profile)));
    documents.removeIf(ProfileImports::isConditional);
    Binder all = new Binder(ConfigurationPropertySources.from(documents));
    if (CONNECTION.stream()
        .noneMatch(name -> all.bind("quorate." + name, String.class).isBound())) {
      return List.of();
    }
    return documents.stream()
        .flatMap(document -> imports(document, context.getBinder()))
        .filter(location -> location.hasPrefix(FolderResolver.SCHEME))
        .toList();
  }

  private static List<PropertySource<?>> load(Resource parent, String profile) {
    String name = StringUtils.stripFilenameExtension(String.valueOf(parent.getFilename()));
    List<PropertySource<?>> documents = new ArrayList<>();
    for (var loader : SpringFactoriesLoader.loadFactories(PropertySourceLoader.class, null)) {
      for (String extension : loader.getFileExtensions()) {
        String sibling = name + "-" + profile + "." + extension;
        try {
          Resource file = parent.createRelative(sibling);
          if (file.exists()) {
            documents.addAll(loader.load(sibling, file));
          }
        } catch (IOException e) {
          throw new UncheckedIOException("can't read " + sibling, e);
        }
      }
    }
    return documents;
  }

  private static boolean isConditional(PropertySource<?> document) {
    return new Binder(ConfigurationPropertySources.from(document))
        .bind("spring.config.activate", Bindable.mapOf(String.class, Object.class))
        .isBound();
  }

  private static Stream<ConfigDataLocation> imports(PropertySource<?> document, Binder known) {
    PropertySource<Binder> others =
        new PropertySource<>("known", known) {
          @Override
          public @Nullable Object getProperty(String property) {
            return source
                .bind(ConfigurationPropertyName.adapt(property, '.'), Bindable.of(String.class))
                .orElse(null);
          }
        };
    var placeholders = new PropertySourcesPlaceholdersResolver(List.of(document, others));
    return new Binder(ConfigurationPropertySources.from(document), placeholders)
        .bind("spring.config.import", Bindable.listOf(String.class)).orElse(List.of()).stream()
            .map(ConfigDataLocation::of)
            .filter(Objects::nonNull);
  }
}
