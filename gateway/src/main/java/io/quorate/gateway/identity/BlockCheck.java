package io.quorate.gateway.identity;

import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.catalog.DisplayNameReader;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.vertx.core.Future;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a block that may miss its person, as when an owner gives the display name instead of the
 * id. On its event loop only.
 */
record BlockCheck(CatalogClient client, int tenantId) {
  private static final Logger log = LoggerFactory.getLogger(BlockCheck.class);
  private static final int MAX_SUGGESTIONS = 5;

  /** What the response to a block says about the user. */
  record Result(@Nullable String displayName, @Nullable String warning) {
    static final Result NONE = new Result(null, null);
  }

  /**
   * Call it before the block ends the user's sessions. It never fails, because it must not prevent
   * the block.
   */
  Future<Result> of(String username) {
    return new DisplayNameReader(client, tenantId)
        .all()
        .compose(names ->
            client
                .all(CatalogKeys.sessions(tenantId, username), SessionRecord.parser())
                .map(sessions ->
                    names.containsKey(username)
                            || sessions.stream()
                                .anyMatch(session -> session.getUsername().equals(username))
                        ? new Result(names.get(username), null)
                        : new Result(null, warning(username, names))))
        .onFailure(
            failure -> log.warn("name of a block not checked error={}", failure.getMessage()))
        .otherwise(
            new Result(
                null, "the name could not be checked, so compare it with the list of sessions"));
  }

  private static String warning(String username, Map<String, String> names) {
    String typed = username.substring(username.indexOf(':') + 1);
    String others =
        names.entrySet().stream()
            .filter(user -> user.getValue().equalsIgnoreCase(typed))
            .map(Map.Entry::getKey)
            .limit(MAX_SUGGESTIONS)
            .collect(Collectors.joining(", "));
    return "no session belongs to "
        + username
        + (others.isEmpty()
            ? ", so compare the name with the list of sessions"
            : "; %s is the display name of %s, to whom this block does not apply"
                .formatted(typed, others));
  }
}
