package io.quorate.spring;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.context.ApplicationEvent;

/**
 * The environment has new properties from an imported folder. One event can span several
 * transactions. No further change is applied until the synchronous listeners have returned.
 */
public final class QuorateConfigChangedEvent extends ApplicationEvent {
  private final String prefix;
  private final Set<String> keys;

  public QuorateConfigChangedEvent(Object source, String prefix, Set<String> keys) {
    super(source);
    this.prefix = prefix;
    this.keys = Collections.unmodifiableSet(new TreeSet<>(keys));
  }

  /** Returns the folder, such as {@code config/shop/}. */
  public String getPrefix() {
    return prefix;
  }

  /**
   * Returns the names of the added, changed and removed properties, even if another source
   * overrides them.
   */
  public Set<String> getKeys() {
    return keys;
  }
}
