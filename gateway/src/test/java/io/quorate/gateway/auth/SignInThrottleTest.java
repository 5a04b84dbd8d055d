package io.quorate.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gateway.fake.MovableClock;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SignInThrottleTest {
  private static final List<String> HOME = List.of("192.0.2.1");

  private final MovableClock clock = new MovableClock();
  private final SignInThrottle throttle = new SignInThrottle(3, clock);

  /** One wrong password; false when it was not even looked at. */
  private boolean guess(String account, String address, List<String> usual) {
    try {
      SignInThrottle.Attempt attempt = throttle.begin(account, address);
      attempt.requireUsual(usual);
      attempt.verified(false);
      return true;
    } catch (QuorateException refused) {
      assertThat(refused.code()).isEqualTo(ErrorCode.TOO_MANY_REQUESTS);
      return false;
    }
  }

  private int guesses(int tries, String account, String address, List<String> usual) {
    int looked = 0;
    for (int i = 0; i < tries; i++) {
      looked += guess(account, address, usual) ? 1 : 0;
    }
    return looked;
  }

  @Test
  void aClockThatGoesBackDelaysSignInsOnlyBriefly() {
    clock.advance(Duration.ofHours(1));
    throttle.begin("ada", "192.0.2.1").verified(false);
    clock.advance(Duration.ofHours(-1));
    for (int i = 0; i < 11; i++) {
      guess("ada", "192.0.2.1", HOME);
      clock.advance(Duration.ofSeconds(3));
    }
    clock.advance(Duration.ofSeconds(30));
    assertThat(guess("ada", "192.0.2.1", HOME)).isTrue();
  }

  @Test
  void afterThreeWrongPasswordsThereIsOneEachHalfMinute() {
    assertThat(guesses(10, "ada", "192.0.2.1", HOME)).isEqualTo(3);
    clock.advance(Duration.ofSeconds(30));
    assertThat(guesses(10, "ada", "192.0.2.1", HOME)).isEqualTo(1);
    clock.advance(Duration.ofHours(1));
    assertThat(guesses(10, "ada", "192.0.2.1", HOME)).isEqualTo(3);
  }

  @Test
  void rightPasswordsDoNotCount() {
    for (int i = 0; i < 100; i++) {
      SignInThrottle.Attempt attempt = throttle.begin("ada", "192.0.2.1");
      attempt.requireUsual(List.of());
      attempt.verified(true);
    }
    assertThat(guesses(10, "ada", "192.0.2.1", HOME)).isEqualTo(3);
  }

  @Test
  void whoGuessesFromManyAddressesDoesNotLockTheUserOut() {
    int looked = 0;
    for (int i = 0; i < 100; i++) {
      looked += guess("ada", "198.51.100." + i, HOME) ? 1 : 0;
    }

    assertThat(looked).as("five times as many from everywhere").isEqualTo(15);
    assertThat(guess("ada", "203.0.113.9", HOME)).as("from yet another address").isFalse();
    assertThat(guess("ada", "192.0.2.1", HOME)).as("at home").isTrue();
    assertThat(guess("bob", "203.0.113.9", HOME)).as("somebody else").isTrue();
  }

  @Test
  void oneAddressTriesSoManyUsersOnly() {
    int looked = 0;
    for (int i = 0; i < 100; i++) {
      looked += guess("user" + i, "198.51.100.1", List.of()) ? 1 : 0;
    }

    assertThat(looked).isEqualTo(30);
  }

  @Test
  void anAttemptThatIsRefusedCostsNothing() {
    guesses(3, "ada", "192.0.2.1", HOME);
    guesses(1_000, "ada", "192.0.2.1", HOME);

    assertThat(guesses(100, "bob", "192.0.2.1", HOME)).isEqualTo(3);
    clock.advance(Duration.ofSeconds(30));
    assertThat(guess("ada", "192.0.2.1", HOME)).isTrue();
  }

  @Test
  void aNetworkOfIpv6IsOneAddress() {
    assertThat(SignInThrottle.network("2001:db8:1:2:3:4:5:6")).isEqualTo("2001:db8:1:2");
    assertThat(SignInThrottle.network("0:0:0:0:0:0:0:1")).isEqualTo("0:0:0:0");
    assertThat(SignInThrottle.network("192.0.2.1")).isEqualTo("192.0.2.1");
  }

  @Test
  void attemptsInFlightAreNotLimitedButTheirResultsAre() {
    List<SignInThrottle.Attempt> inFlight =
        Stream.generate(() -> throttle.begin("ada", "192.0.2.1")).limit(50).toList();
    inFlight.subList(0, 45).forEach(attempt -> attempt.verified(true));
    inFlight.subList(45, 48).forEach(attempt -> attempt.verified(false));

    assertThatThrownBy(() -> inFlight.get(48).verified(false))
        .isInstanceOf(ThrottledException.class);
    assertThatThrownBy(() -> inFlight.get(49).verified(true))
        .isInstanceOf(ThrottledException.class);
  }

  @Test
  void guessesBehindALoadBalancerStopNeitherKnownUsersNorTheKeysOfOtherTenants() {
    throttle.begin("ada", "192.0.2.1").verified(true);
    for (int i = 0; i < 30; i++) {
      throttle.begin("user" + i, "192.0.2.1").verified(false);
      throttle.beginById(7, "key" + i, "192.0.2.1").verified(false);
    }

    assertThat(guess("bob", "192.0.2.1", HOME)).isFalse();
    assertThatThrownBy(() -> throttle.beginById(7, "key", "192.0.2.1"))
        .isInstanceOf(ThrottledException.class);
    assertThat(guess("ada", "192.0.2.1", HOME)).isTrue();
    assertThatCode(() -> throttle.beginById(8, "key", "192.0.2.1").verified(true))
        .doesNotThrowAnyException();
  }
}
