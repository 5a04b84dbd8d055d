package io.quorate.gateway.auth;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.Locale;

/** Password policy, which favors length over special characters (NIST SP 800-63B). */
public final class NewPassword {
  private static final int MIN_LENGTH = 10;
  private static final int MIN_DISTINCT = 5;

  private NewPassword() {}

  /**
   * Rejects passwords that are easy to guess.
   *
   * @throws QuorateException WEAK_PASSWORD
   */
  public static void require(String password, String username) {
    if (password.length() < MIN_LENGTH) {
      throw weak("the password must have at least " + MIN_LENGTH + " characters");
    }
    if (password.chars().distinct().count() < MIN_DISTINCT) {
      throw weak("the password must have at least " + MIN_DISTINCT + " different characters");
    }
    if (username.length() > 2
        && password.toLowerCase(Locale.ROOT).contains(username.toLowerCase(Locale.ROOT))) {
      throw weak("a password must not contain the user name");
    }
  }

  private static QuorateException weak(String detail) {
    return ErrorCode.WEAK_PASSWORD.error(detail);
  }
}
