package io.quorate.cli.diff;

import io.quorate.cli.Shell;
import io.quorate.client.Admin;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.RevertRequests.PreviewRevert;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Chooses the argument of {@code --before} in a printed undo command. */
public final class UndoState {
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);

  private UndoState() {}

  /** As {@link #of}, with a short timeout, for a command that may have lost its cluster. */
  public static String ofPrefix(Shell shell, QuorateClient client, String prefix, String position) {
    return ofPrefixes(shell, client, List.of(prefix.getBytes(StandardCharsets.UTF_8)), position);
  }

  /** As {@link #ofPrefix}, for one or more prefixes. */
  public static String ofPrefixes(
      Shell shell, QuorateClient client, List<byte[]> prefixes, String position) {
    Admin admin = client.withTimeout(LOOKUP_TIMEOUT).admin();
    return prefixes.size() == 1
        ? of(shell, admin, prefixes.getFirst(), null, position)
        : of(shell, admin, new PreviewRevert(null, null, position, false, null, 0, prefixes, null));
  }

  /**
   * Under a version rule, returns the time of the first change after a position, which outlasts the
   * history window. Otherwise returns the position.
   *
   * @param prefix null if there is a key instead; empty for all keys
   */
  public static String of(
      Shell shell, Admin admin, byte @Nullable [] prefix, byte @Nullable [] key, String position) {
    return of(
        shell,
        admin,
        prefix != null && prefix.length == 0
            ? new PreviewRevert(null, null, position, false, null, 0, null, null, true)
            : new PreviewRevert(prefix, key, position, false, null, 0));
  }

  /** As above, for the keys and the position of a preview whose limit is 0. */
  public static String of(Shell shell, Admin admin, PreviewRevert preview) {
    String position = preview.before();
    try {
      return Objects.requireNonNullElse(admin.call(preview).changedAt(), position);
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.INVALID_ARGUMENT && e.field().equals(Optional.of("limit"))) {
        // A gateway before 0.6.0 rejects the limit, and has no such times.
        return position;
      }
      // The change is made, so its command must not fail.
      shell.say(
          "note: the time of the change is not known (%s), so its undo works only within the history window"
              .formatted(e.code().code()));
      return position;
    }
  }
}
