package io.quorate.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataResource;

/** A folder that an import names. Spring loads equal resources only once. */
final class FolderResource extends ConfigDataResource {
  final String prefix;
  final boolean isRequired;

  final boolean isOfProfile;

  /** Null if the import is skipped. */
  final @Nullable ConfigFolder folder;

  FolderResource(
      String prefix, boolean isRequired, boolean isOfProfile, @Nullable ConfigFolder folder) {
    this.prefix = prefix;
    this.isRequired = isRequired;
    this.isOfProfile = isOfProfile;
    this.folder = folder;
  }

  /** Spring rejects a required location without a resource. */
  static FolderResource skipped(String paths) {
    return new FolderResource(paths, false, false, null);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FolderResource resource
        && prefix.equals(resource.prefix)
        && (folder == null) == (resource.folder == null);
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
