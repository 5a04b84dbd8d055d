package io.quorate.cli.context;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.cli.CliException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All contexts, in the order in which they were made.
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

  /** The same, which must be there. */
  Context require(String name, int exitCode) {
    return find(name)
        .orElseThrow(
            () ->
                new CliException(
                    exitCode,
                    "there is no context \"%s\"; see: quorate context list".formatted(name)));
  }

  Optional<Context> chosen() {
    return current == null ? Optional.empty() : find(current);
  }

  /**
   * The current context, or the only other one of the same cluster when that suits the command
   * better: staff have no data, and a tenant's users have no cluster.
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
            .filter(other -> other.tokens() != null)
            .toList();
    return others.size() == 1 ? Optional.of(others.get(0)) : chosen;
  }

  /** With that context added, or in place of the one of its name. */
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
