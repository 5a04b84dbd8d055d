package io.quorate.spring;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.EnumerablePropertySource;

/**
 * A view of a folder's current state. Libraries such as Jasypt wrap property sources, so a change
 * has to show through the same object. A wrapper's {@code getSource()} still returns the folder.
 * Thread-safe.
 */
final class FolderPropertySource extends EnumerablePropertySource<ConfigFolder> {
  private final boolean hasOnlyProfileFiles;

  FolderPropertySource(ConfigFolder folder, boolean hasOnlyProfileFiles) {
    super(
        FolderResolver.SCHEME + folder.prefix() + (hasOnlyProfileFiles ? " (profiles)" : ""),
        folder);
    this.hasOnlyProfileFiles = hasOnlyProfileFiles;
  }

  FolderPropertySource copy() {
    return new FolderPropertySource(source, hasOnlyProfileFiles);
  }

  @Override
  public @Nullable Object getProperty(String property) {
    return properties().get(property);
  }

  @Override
  public boolean containsProperty(String property) {
    return properties().containsKey(property);
  }

  @Override
  public String[] getPropertyNames() {
    return properties().keySet().toArray(String[]::new);
  }

  private Map<String, Object> properties() {
    FolderState state = ConfigChange.visibleState(source);
    return hasOnlyProfileFiles ? state.profileProperties() : state.properties();
  }
}
