package io.quorate.cli.context;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.cli.CliException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All contexts, in creation order.
 *
 * @param current the name of the default context
 */
record Contexts(
    @Nullable String current,
    @JsonProperty(value = "contexts", required = true) List<Context> all) {
  static final Contexts NONE = new Contexts(null, List.of());

  Contexts {
    all = List.copyOf(all);
  }

  Optional<Context> find(String name) {
    return all.stream().filter(context -> context.name().equals(name)).findFirst();
  }

  /** Returns the named context, or fails with {@code exitCode}. */
  Context require(String name, int exitCode) {
    return find(name)
        .orElseThrow(() ->
            new CliException(
                exitCode, "there is no context \"%s\"; see: quorate context list".formatted(name)));
  }

  Optional<Context> chosen() {
    return current == null ? Optional.empty() : find(current);
  }

  /**
   * Picks the context for a staff or a data command: staff have no data, and tenant users can't
   * manage the cluster. If the current context is of the wrong kind, and exactly one signed-in
   * context with the same URL is of the right kind, returns that one; otherwise the current one.
   */
  Optional<Context> suiting(boolean staff) {
    Optional<Context> chosen = chosen();
    if (chosen.isEmpty() || chosen.get().staff() == staff) {
      return chosen;
    }
    List<Context> others =
        all.stream()
            .filter(
                other -> Objects.equals(other.url(), chosen.get().url()) && other.staff() == staff)
            .filter(Context::hasCredentials)
            .toList();
    return others.size() == 1 ? Optional.of(others.get(0)) : chosen;
  }

  /** Whether an issuer's user has contexts at a gateway, and has logged out of all of them. */
  boolean isSignedOut(String url, String issuer) {
    List<Context> own =
        all.stream()
            .filter(context ->
                url.equals(context.url())
                    && String.valueOf(context.username()).startsWith(issuer + ":"))
            .toList();
    return !own.isEmpty() && own.stream().noneMatch(Context::hasCredentials);
  }

  /** Returns a copy with the context added, replacing any of the same name. */
  Contexts with(Context context) {
    List<Context> changed = new ArrayList<>(all);
    changed.replaceAll(present -> present.name().equals(context.name()) ? context : present);
    if (!changed.contains(context)) {
      changed.add(context);
    }
    return new Contexts(current, changed);
  }

  Contexts using(Context context) {
    return new Contexts(context.name(), all);
  }
}
