package io.quorate.spring;

import io.quorate.client.TokenStore;
import io.quorate.client.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A read-only token store that reads its file again, at most once a second. Thread-safe. */
final class RotatingTokenFile implements TokenStore {
  private static final Logger log = LoggerFactory.getLogger(RotatingTokenFile.class);
  private static final long REREAD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Path file;
  private Tokens tokens;
  private long readAtNanos = System.nanoTime();
  private boolean isFailing;

  RotatingTokenFile(Path file) {
    this.file = file;
    try {
      tokens = read(file);
    } catch (IOException e) {
      throw new IllegalArgumentException("can't read quorate.token-file: " + e, e);
    }
  }

  private static Tokens read(Path file) throws IOException {
    String token = Files.readString(file).strip();
    if (token.isEmpty()) {
      throw new IOException(file + " is empty");
    }
    return Tokens.of(token);
  }

  @Override
  public synchronized Optional<Tokens> load() {
    if (System.nanoTime() - readAtNanos >= REREAD_NANOS) {
      readAtNanos = System.nanoTime();
      try {
        tokens = read(file);
        isFailing = false;
      } catch (IOException e) {
        if (!isFailing) {
          log.warn("token file is unreadable, keeping the last token error={}", e.toString());
        }
        isFailing = true;
      }
    }
    return Optional.of(tokens);
  }

  @Override
  public void save(Tokens newTokens) {
    throw readOnly();
  }

  @Override
  public void clear() {
    throw readOnly();
  }

  @Override
  public Tokens renew(Tokens stale, UnaryOperator<Tokens> exchange) {
    return load().orElseThrow();
  }

  private static IllegalStateException readOnly() {
    return new IllegalStateException(
        "this client uses quorate.token-file; build another client to sign in or out");
  }
}
