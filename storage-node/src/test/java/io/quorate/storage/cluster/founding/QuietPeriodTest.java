package io.quorate.storage.cluster.founding;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.cluster.founding.FoundingRule.Decision;
import io.quorate.storage.cluster.founding.FoundingRule.Found;
import io.quorate.storage.cluster.founding.FoundingRule.Resume;
import io.quorate.storage.cluster.founding.FoundingRule.Wait;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class QuietPeriodTest {
  private static final Found FOUND = new Found(new TreeMap<>(Map.of("n1", "a", "n2", "b")));

  private final QuietPeriod period = new QuietPeriod();

  @Test
  void aNewFoundingOutlastsTheRedialOfAMember() {
    assertThat(at(0, FOUND)).isInstanceOf(Wait.class);
    assertThat(at(1_000, FOUND)).isInstanceOf(Wait.class);
    assertThat(at(1_200, FOUND)).isEqualTo(FOUND);
  }

  @Test
  void beginsAgainAfterAPeerWasSilent() {
    Wait silent = new Wait("it waits for n2");

    assertThat(at(0, FOUND)).isInstanceOf(Wait.class);
    assertThat(at(500, silent)).isEqualTo(silent);
    assertThat(at(5_000, FOUND)).isInstanceOf(Wait.class);
    assertThat(at(6_200, FOUND)).isEqualTo(FOUND);
  }

  @Test
  void aFoundingThatHasBegunIsNotDelayed() {
    Resume resume = new Resume(FOUND.founders());

    assertThat(at(0, resume)).isEqualTo(resume);
  }

  private Decision at(long ms, Decision decision) {
    return period.apply(decision, MILLISECONDS.toNanos(ms));
  }
}
