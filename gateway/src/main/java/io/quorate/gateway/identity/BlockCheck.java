package io.quorate.gateway.identity;

import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.catalog.DisplayNameReader;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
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
  record Result(@Nullable String displayName, @Nullable String warning, boolean isRejected) {
    static final Result NONE = new Result(null, null, false);
  }

  /**
   * Call it before the block ends the user's sessions. It fails only for the display name of
   * another user, because a failed read must not prevent the block.
   */
  Future<Result> of(String username) {
    return new DisplayNameReader(client, tenantId)
        .all()
        .compose(names ->
            client
                .all(CatalogKeys.sessions(tenantId, username), SessionRecord.parser())
                .compose(sessions ->
                    names.containsKey(username)
                            || sessions.stream()
                                .anyMatch(session -> session.getUsername().equals(username))
                        ? Future.succeededFuture(new Result(names.get(username), null, false))
                        : ofUnknown(username, names)))
        .onFailure(
            failure -> log.warn("name of a block not checked error={}", failure.getMessage()))
        .otherwise(
            new Result(
                null,
                "the name could not be checked, so compare it with the list of sessions",
                false))
        .compose(result ->
            result.isRejected()
                ? Future.failedFuture(
                    ErrorCode.CONFLICT.error("nobody was disabled: " + result.warning()))
                : Future.succeededFuture(result));
  }

  /**
   * Users may choose their display names. A disabled user's name therefore does not count, or it
   * could prevent another user's block permanently.
   */
  private Future<Result> ofUnknown(String username, Map<String, String> names) {
    String typed = username.substring(username.indexOf(':') + 1);
    return client
        .all(CatalogKeys.users(tenantId), UserRecord.parser())
        .map(users -> {
          users.stream()
              .filter(UserRecord::getDisabled)
              .forEach(user -> names.remove(user.getUsername()));
          String others =
              names.entrySet().stream()
                  .filter(user -> user.getValue().equalsIgnoreCase(typed))
                  .map(Map.Entry::getKey)
                  .limit(MAX_SUGGESTIONS)
                  .collect(Collectors.joining(", "));
          return new Result(
              null,
              others.isEmpty()
                  ? "no session belongs to %s, so compare the name with the list of sessions"
                      .formatted(username)
                  : "%s is the display name of %s; disable the user by that id"
                      .formatted(typed, others),
              !others.isEmpty());
        });
  }
}
