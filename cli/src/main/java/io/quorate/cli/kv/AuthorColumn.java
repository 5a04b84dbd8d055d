package io.quorate.cli.kv;

import io.quorate.cli.Shell;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.Auth;
import io.quorate.proto.access.ExternalAccess;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Author;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Formats authors with their display names, which it looks up once each. Not thread-safe. */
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
        RecordFormatter.author(author), author == null ? null : nameOf(author.user()).orElse(null));
  }

  private Optional<String> nameOf(String user) {
    if (ExternalAccess.isUser(user) && !hasFailed && names.size() < MAX_LOOKUPS) {
      try {
        return names.computeIfAbsent(user, auth::displayName);
      } catch (QuorateException e) {
        hasFailed = true;
        shell.say("warning: display names are not available: " + e.detail());
      }
    }
    return names.getOrDefault(user, Optional.empty());
  }
}
