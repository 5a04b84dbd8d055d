package io.quorate.cli.kv;

import io.quorate.cli.Shell;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.Auth;
import io.quorate.model.access.ExternalAccess;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Author;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Formats authors with their display names and the names of their API keys, which it looks up once
 * each. Not thread-safe.
 */
final class AuthorColumn {
  private static final int MAX_LOOKUPS = 1_000;

  private final Auth auth;
  private final Shell shell;
  private final Map<String, Optional<String>> names = new HashMap<>();
  private boolean hasFailed;

  AuthorColumn(Auth auth, Shell shell) {
    this.auth = auth;
    this.shell = shell;
  }

  String format(@Nullable Author author) {
    return RecordFormatter.user(
        RecordFormatter.author(author), author == null ? null : nameOf(author).orElse(null));
  }

  /** Users of issuers have no API keys, so an author has one name at most. */
  private Optional<String> nameOf(Author author) {
    if (!author.apiKeyId().isEmpty()) {
      return lookUp(
          author.apiKeyId(),
          id ->
              auth.apiKey(id)
                  .map(key -> RecordFormatter.text(key.name().getBytes(StandardCharsets.UTF_8))));
    }
    return ExternalAccess.isUser(author.user())
        ? lookUp(author.user(), auth::displayName)
        : Optional.empty();
  }

  private Optional<String> lookUp(String id, Function<String, Optional<String>> request) {
    if (!hasFailed && names.size() < MAX_LOOKUPS) {
      try {
        return names.computeIfAbsent(id, request);
      } catch (QuorateException e) {
        hasFailed = true;
        shell.say("warning: display names are not available: " + e.detail());
      }
    }
    return names.getOrDefault(id, Optional.empty());
  }
}
