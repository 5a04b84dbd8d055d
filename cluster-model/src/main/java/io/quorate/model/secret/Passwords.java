package io.quorate.model.secret;

import com.password4j.Argon2Function;
import com.password4j.Password;
import com.password4j.types.Argon2;
import java.security.SecureRandom;

/** Generates and hashes users' passwords. Thread-safe. */
public final class Passwords {
  /** OWASP's recommendation for Argon2id: 19 MiB, two passes, one lane. */
  public static final Argon2Function ARGON2ID =
      Argon2Template.shrink(Argon2Function.getInstance(19_456, 2, 1, 32, Argon2.ID));

  /** A hash that no password matches. Its user can sign in after a reset of the password. */
  public static final String UNUSABLE_HASH =
      "$argon2id$v=19$m=19456,t=2,p=1$" + "A".repeat(22) + "$" + "A".repeat(43);

  private static final int SALT_BYTES = 16;

  /** Omits characters that are easily confused. */
  private static final String ALPHABET =
      "ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz23456789";

  /** About 117 bits of entropy. */
  private static final int ONE_TIME_LENGTH = 20;

  private static final SecureRandom RANDOM = new SecureRandom();

  private Passwords() {}

  /** Returns the Argon2id hash of a password, in PHC format. It is too slow for an event loop. */
  public static String hash(String password) {
    return Password.hash(password).addRandomSalt(SALT_BYTES).with(ARGON2ID).getResult();
  }

  /**
   * Returns a hash that takes no time. It is only safe for a long random password, which can't be
   * guessed at any speed.
   */
  public static String hashCheaply(String password) {
    return Password.hash(password)
        .addRandomSalt(SALT_BYTES)
        .with(Argon2Function.getInstance(8, 1, 1, 32, Argon2.ID))
        .getResult();
  }

  /** Generates a one-time password, which its user must replace. */
  public static String oneTime() {
    return generate(ONE_TIME_LENGTH);
  }

  public static String generate(int length) {
    StringBuilder password = new StringBuilder(length);
    for (int i = 0; i < length; i++) {
      password.append(ALPHABET.charAt(RANDOM.nextInt(ALPHABET.length())));
    }
    return password.toString();
  }
}
