package io.quorate.proto.error;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Legacy: reads from the message of an older server what a newer one sends in a member of its own.
 * Apart from the client's check for an unknown route, no other code of the client and the CLI
 * depends on the text of a server's error.
 */
public final class LegacyErrors {
  private static final Pattern FIELD =
      Pattern.compile(
          "(?<wait>invalid wait:)|'tenant' must|(?<kind>user|role) (?<name>\\S+): "
              + "|(?<section>users|roles|shards|allowed_groups|backup_schedule): ");

  private LegacyErrors() {}

  /** Returns the field of the few errors whose field the client or the CLI needs, or else null. */
  public static @Nullable String field(String detail) {
    Matcher start = FIELD.matcher(detail);
    if (!start.lookingAt()) {
      return null;
    } else if (start.group("kind") != null) {
      return "definition." + start.group("kind") + "s[" + start.group("name") + "]";
    } else if (start.group("section") != null) {
      return "definition." + start.group("section");
    }
    return start.group("wait") != null ? "wait" : "tenant";
  }

  /** Whether a gateway has rejected a member that was added after its release. */
  public static boolean isUnknownMember(QuorateException error) {
    return error.code() == ErrorCode.INVALID_ARGUMENT && error.detail().contains("unknown member");
  }

  /** Returns the code with which the error of a failed job begins, or else null. */
  public static @Nullable String codeOfJob(@Nullable String error) {
    return error != null && error.matches("(?s)[a-z_]+: .*") ? error.split(":", 2)[0] : null;
  }
}
