package io.quorate.system.acceptance.access.model;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.testreport.LongTest;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The sequences of {@link AccessModelIT} find each way to a wrong right when it is planted. Their
 * steps depend only on the seed, so each bug has a seed that meets it early.
 */
@LongTest
final class PlantedAccessBugsIT {
  @ParameterizedTest
  @CsvSource({
    "STALE_GRANT_BOUND, 85, after (APPLY|CHANGE_GRANT).* ID token .* signs in with",
    "APPLY_ENABLES, 83, after APPLY.* (API key|password) .* signs in with",
    "UNVERIFIED_EMAIL, 6, ID token of .*/bob.* signs in with",
    "CATALOG_NOT_REPLAYED, 1, after RESTORE.* signs in with"
  })
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void theJudgeFinds(Plant bug, long seed, String violation, @TempDir Path home) {
    assertThatThrownBy(() -> AccessSequence.run(seed, 1, home, Optional.of(bug)))
        .isInstanceOf(AccessJudge.Violation.class)
        .hasMessageFindingMatch(violation);
  }
}
