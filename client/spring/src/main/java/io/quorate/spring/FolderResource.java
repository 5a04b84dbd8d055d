package io.quorate.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataResource;

/** A folder that an import names. Spring loads equal resources only once. */
final class FolderResource extends ConfigDataResource {
  final String prefix;
  final boolean isRequired;

  /** Null if imports are disabled. */
  final @Nullable ConfigFolder folder;

  FolderResource(String prefix, boolean isRequired, @Nullable ConfigFolder folder) {
    this.prefix = prefix;
    this.isRequired = isRequired;
    this.folder = folder;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FolderResource resource && prefix.equals(resource.prefix);
  }

  @Override
  public int hashCode() {
    return prefix.hashCode();
  }

  @Override
  public String toString() {
    return FolderResolver.SCHEME + prefix;
  }
}
