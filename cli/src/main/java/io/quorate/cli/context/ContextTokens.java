package io.quorate.cli.context;

import io.quorate.client.TokenStore;
import io.quorate.client.Tokens;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Token store of one context: tokens are read once and refreshed under the file lock. If the file
 * can't be written, they are refreshed in memory. Thread-safe.
 */
final class ContextTokens implements TokenStore {
  private final ContextFile file;
  private final Context context;
  private final Consumer<String> warnings;
  private final AtomicReference<@Nullable Tokens> known;

  ContextTokens(ContextFile file, Context context, Consumer<String> warnings) {
    this.file = file;
    this.context = context;
    this.warnings = warnings;
    this.known = new AtomicReference<>(context.tokens());
  }

  @Override
  public Optional<Tokens> load() {
    return Optional.ofNullable(known.get());
  }

  @Override
  public void save(Tokens tokens) {
    known.set(tokens);
    Contexts _ = file.update(contexts -> contexts.with(context.withTokens(tokens)));
  }

  @Override
  public void clear() {
    known.set(null);
    Contexts _ = file.update(contexts -> contexts.with(context.withoutTokens()));
  }

  @Override
  public synchronized Tokens renew(Tokens stale, UnaryOperator<Tokens> exchange) {
    Tokens present = known.get();
    if (present != null && !present.equals(stale)) {
      return present;
    }
    // A refresh token is single-use, so keep the new tokens even if the file write fails.
    AtomicReference<@Nullable Tokens> exchanged = new AtomicReference<>();
    Tokens renewed;
    try {
      Contexts after =
          file.update(contexts -> {
            Optional<Context> saved = contexts.find(context.name());
            Tokens stored = saved.map(Context::tokens).orElse(null);
            if (stored != null && !stored.equals(stale)) {
              return contexts;
            }
            Tokens fresh = exchange.apply(stale);
            exchanged.set(fresh);
            // A later login with a token file has no tokens to share, and must stay.
            return saved.map(Context::issuerTokenFile).isPresent()
                ? contexts
                : contexts.with(context.withTokens(fresh));
          });
      renewed =
          Optional.ofNullable(exchanged.get())
              .or(() -> after.find(context.name()).map(Context::tokens))
              .orElseThrow();
    } catch (UncheckedIOException e) {
      Tokens fresh = exchanged.get();
      renewed = fresh == null ? exchange.apply(stale) : fresh;
      warn(stale, renewed, e);
    }
    known.set(renewed);
    return renewed;
  }

  /** Warns if the stored refresh token is spent. An API key in its place is reusable. */
  private void warn(Tokens stale, Tokens renewed, UncheckedIOException why) {
    if (!Objects.equals(stale.refreshToken(), renewed.refreshToken())) {
      warnings.accept(
          "warning: %s; later commands may have to sign in again. An API key works from a read-only file: quorate login --api-key-file FILE"
              .formatted(why.getMessage()));
    }
  }
}
